package org.vexor.bench.netty;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ReflectiveChannelFactory;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.DatagramChannel;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.uring.IoUringDatagramChannel;
import io.netty.channel.uring.IoUringIoHandler;
import io.netty.handler.codec.quic.EpollQuicUtils;
import io.netty.handler.codec.quic.SegmentedDatagramPacketAllocator;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.vexor.netty.PacketDatagramChannel;
import org.vexor.netty.PacketIoHandler;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.batch.BatchEngine;
import org.vexor.packet.uring.UringEngine;
import org.vexor.packet.xdp.XdpEngine;
import org.vexor.packet.xdp.XdpOptions;
import org.vexor.quic.DatagramTransport;

/// A Netty datagram transport. Netty's built-in transports get the channel options that they need
/// to perform well.
///
/// @param name its name on the command line
/// @param group one event loop, owned by the caller
/// @param channel the matching channel class
/// @param options the options of each channel
/// @param segments the GSO allocator for a QUIC codec
public record Transport(
    String name,
    EventLoopGroup group,
    Class<? extends DatagramChannel> channel,
    Map<ChannelOption<?>, Object> options,
    SegmentedDatagramPacketAllocator segments) {
  /// Netty's transports, then Vexor's.
  public static final String NAMES =
      "nio, epoll, epoll-gso, io_uring, ours-udp, ours-uring, ours-xdp";

  private static final int DATAGRAM_BYTES = 2_048;
  private static final int BATCH = 64;

  /// The kernel's limit of GSO segments per message.
  private static final int MAX_GSO_SEGMENTS = 64;

  /// The default receive buffer size of Vexor's ports.
  private static final int RECEIVE_BUFFER_BYTES = 4 << 20;

  private static final EngineOptions FRAMES = EngineOptions.ETHERNET.withFrames(8_192, 4_096);

  public Transport {
    options = Map.copyOf(options);
  }

  /// Creates a transport with its own event loop.
  ///
  /// @param networkInterface used only by AF_XDP
  /// @throws IllegalArgumentException if the name is unknown
  public static Transport of(String name, String networkInterface) {
    return switch (name) {
      case "nio" -> netty(name, NioIoHandler.newFactory(), NioDatagramChannel.class);
      case "epoll" -> epoll(name, SegmentedDatagramPacketAllocator.NONE);
      case "epoll-gso" -> epoll(name, EpollQuicUtils.newSegmentedAllocator(MAX_GSO_SEGMENTS));
      case "io_uring" -> netty(name, IoUringIoHandler.newFactory(), IoUringDatagramChannel.class);
      case "ours-udp" -> vexor(name, () -> new BatchEngine(FRAMES));
      case "ours-uring" -> vexor(name, () -> new UringEngine(FRAMES));
      case "ours-xdp" ->
          vexor(
              name,
              () ->
                  XdpEngine.open(XdpOptions.on(networkInterface), new UringEngine(FRAMES), FRAMES));
      default -> throw new IllegalArgumentException("transport '" + name + "' is none of " + NAMES);
    };
  }

  private static Transport netty(
      String name, IoHandlerFactory handlers, Class<? extends DatagramChannel> channel) {
    return new Transport(
        name,
        new MultiThreadIoEventLoopGroup(1, handlers),
        channel,
        Map.of(
            ChannelOption.RECVBUF_ALLOCATOR,
            new FixedRecvByteBufAllocator(DATAGRAM_BYTES).maxMessagesPerRead(BATCH),
            ChannelOption.SO_RCVBUF,
            RECEIVE_BUFFER_BYTES),
        SegmentedDatagramPacketAllocator.NONE);
  }

  private static Transport epoll(String name, SegmentedDatagramPacketAllocator segments) {
    Transport plain = netty(name, EpollIoHandler.newFactory(), EpollDatagramChannel.class);
    var options = new HashMap<>(plain.options);
    // Both options are needed for `recvmmsg`.
    options.put(EpollChannelOption.MAX_DATAGRAM_PAYLOAD_SIZE, DATAGRAM_BYTES);
    options.put(
        ChannelOption.RECVBUF_ALLOCATOR,
        new FixedRecvByteBufAllocator(BATCH * DATAGRAM_BYTES).maxMessagesPerRead(BATCH));
    return new Transport(name, plain.group, plain.channel, options, segments);
  }

  /// Returns a bootstrap with this group, channel class and options.
  public Bootstrap bootstrap() {
    Bootstrap bootstrap = new Bootstrap().group(group).channel(channel);
    options.forEach((option, value) -> set(bootstrap, option, value));
    return bootstrap;
  }

  /// Returns this transport for QUIC endpoints.
  public DatagramTransport datagrams() {
    return new DatagramTransport(
        name, group, new ReflectiveChannelFactory<>(channel), options, segments);
  }

  @SuppressWarnings("unchecked") // options pairs each option with a value of its type
  private static <T> void set(Bootstrap bootstrap, ChannelOption<T> option, Object value) {
    bootstrap.option(option, (T) value);
  }

  private static Transport vexor(String name, Supplier<PacketEngine> engines) {
    return new Transport(
        name,
        new MultiThreadIoEventLoopGroup(1, PacketIoHandler.newFactory(engines)),
        PacketDatagramChannel.class,
        Map.of(),
        SegmentedDatagramPacketAllocator.NONE);
  }
}
