package org.vexor.quic;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.codec.quic.SegmentedDatagramPacketAllocator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apiguardian.api.API;
import org.vexor.netty.PacketDatagramChannel;

/// The event loops and datagram channels that carry an endpoint's packets. The caller owns the
/// event loops, and shuts them down after closing the endpoints.
///
/// @param name a display name, such as `AF_XDP`, `nio` or `tunnel by proxy.example`
/// @param loops the event loops of the channels
/// @param channels the factory of datagram channels for those event loops
/// @param options the options to set on each channel before it is bound
/// @param segments the allocator for generic segmentation offload (GSO), which sends equal-sized
///   packets to one peer as one message. Use `NONE` with Vexor's packet engines, which apply GSO
///   themselves
@API(status = API.Status.STABLE)
public record DatagramTransport(
    String name,
    EventLoopGroup loops,
    ChannelFactory<? extends Channel> channels,
    Map<ChannelOption<?>, Object> options,
    SegmentedDatagramPacketAllocator segments) {
  public DatagramTransport {
    options = Map.copyOf(options);
  }

  /// Returns a transport without options or GSO, which works with any datagram channel.
  public static DatagramTransport of(
      String name, EventLoopGroup loops, ChannelFactory<? extends Channel> channels) {
    return new DatagramTransport(
        name, loops, channels, Map.of(), SegmentedDatagramPacketAllocator.NONE);
  }

  /// Returns a transport whose channels run on Vexor's packet engines, such as AF_XDP or io_uring.
  ///
  /// @param loops event loops that run a [org.vexor.netty.PacketIoHandler]
  public static DatagramTransport ports(String name, EventLoopGroup loops) {
    return of(name, loops, PacketDatagramChannel::singleStack);
  }

  public <T> DatagramTransport withOption(ChannelOption<T> option, T value) {
    var newOptions = new LinkedHashMap<>(options);
    newOptions.put(option, value);
    return new DatagramTransport(name, loops, channels, newOptions, segments);
  }

  /// Returns a copy that uses GSO. The channels must accept a `SegmentedDatagramPacket`, as Netty's
  /// epoll channels do.
  public DatagramTransport withSegments(SegmentedDatagramPacketAllocator allocator) {
    return new DatagramTransport(name, loops, channels, options, allocator);
  }
}
