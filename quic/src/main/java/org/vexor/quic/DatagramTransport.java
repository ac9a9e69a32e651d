package org.vexor.quic;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.codec.quic.SegmentedDatagramPacketAllocator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.vexor.netty.PacketDatagramChannel;

/// The event loops and datagram channels that carry an endpoint's packets. The caller owns the
/// event loops, and shuts them down after closing the endpoints.
///
/// @param name a display name, such as `AF_XDP`, `nio` or `tunnel by proxy.example`
/// @param loops the event loops of the channels
/// @param channels creates datagram channels for those loops
/// @param options set on each channel before it is bound
/// @param segments combines equal-sized packets to one peer into one GSO message. Use `NONE` with
///   Vexor's engines, which do that themselves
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

  /// Returns a transport on Vexor's packet engines.
  ///
  /// @param loops event loops that run a [org.vexor.netty.PacketIoHandler]
  public static DatagramTransport ports(String name, EventLoopGroup loops) {
    return of(name, loops, PacketDatagramChannel::new);
  }

  public <T> DatagramTransport withOption(ChannelOption<T> option, T value) {
    var more = new LinkedHashMap<>(options);
    more.put(option, value);
    return new DatagramTransport(name, loops, channels, more, segments);
  }

  /// Enables GSO, for channels that accept a `SegmentedDatagramPacket`, such as Netty's epoll.
  public DatagramTransport withSegments(SegmentedDatagramPacketAllocator allocator) {
    return new DatagramTransport(name, loops, channels, options, allocator);
  }
}
