package org.vexor.quic;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.unix.UnixChannelOption;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.vexor.netty.PacketDatagramChannel;

/// The bound datagram channels of an endpoint.
final class ChannelSet {
  /// The name of the QUIC codec in each channel's pipeline.
  static final String QUIC = "quic";

  private final List<Channel> channels;

  private ChannelSet(List<Channel> channels) {
    this.channels = List.copyOf(channels);
  }

  /// Binds `count` channels, each on the next event loop.
  ///
  /// @param samePort whether all channels share the port of the first
  /// @throws IllegalStateException if an address cannot be bound; no channel stays open
  static ChannelSet bind(
      DatagramTransport transport,
      InetSocketAddress address,
      int count,
      boolean samePort,
      Supplier<ChannelHandler> handler) {
    var bound = new ArrayList<Channel>();
    InetSocketAddress next = address;
    boolean reusePort =
        samePort && count > 1 && !transport.options().containsKey(UnixChannelOption.SO_REUSEPORT);
    if (reusePort) {
      // Fails if another process has the port, which SO_REUSEPORT would silently share.
      ChannelSet exclusive = bind(transport, address, 1, false, ChannelInboundHandlerAdapter::new);
      next = exclusive.addresses().getFirst();
      exclusive.close();
    }
    DatagramTransport shared =
        reusePort ? transport.withOption(UnixChannelOption.SO_REUSEPORT, true) : transport;
    for (int i = 0; i < count; i++) {
      ChannelFuture future = bootstrap(shared, handler.get()).bind(next).awaitUninterruptibly();
      if (!future.isSuccess()) {
        new ChannelSet(bound).close();
        throw new IllegalStateException(
            "QUIC endpoint cannot bind %s: %s".formatted(next, future.cause().getMessage()),
            future.cause());
      }
      bound.add(future.channel());
      if (samePort) {
        next = (InetSocketAddress) future.channel().localAddress();
      }
    }
    return new ChannelSet(bound);
  }

  private static Bootstrap bootstrap(DatagramTransport transport, ChannelHandler handler) {
    var bootstrap =
        new Bootstrap()
            .group(transport.loops())
            .channelFactory(transport.channels())
            .handler(handler);
    for (Map.Entry<ChannelOption<?>, Object> option : transport.options().entrySet()) {
      @SuppressWarnings("unchecked") // options() pairs each option with a value of its type
      var key = (ChannelOption<Object>) option.getKey();
      bootstrap.option(key, option.getValue());
    }
    return bootstrap;
  }

  List<InetSocketAddress> addresses() {
    return channels.stream().map(ChannelSet::address).toList();
  }

  /// Netty caches the bound address, but a port at a proxy can change after binding.
  private static InetSocketAddress address(Channel channel) {
    var bound = (InetSocketAddress) channel.localAddress();
    return channel instanceof PacketDatagramChannel own
        ? own.port().map(port -> port.localEndpoint().toSocketAddress()).orElse(bound)
        : bound;
  }

  Channel get(int index) {
    return channels.get(Math.floorMod(index, channels.size()));
  }

  int size() {
    return channels.size();
  }

  void close() {
    channels.forEach(ChannelSet::closeConnections);
    List<ChannelFuture> closing = channels.stream().map(Channel::close).toList();
    closing.forEach(ChannelFuture::awaitUninterruptibly);
  }

  /// Removing the codec closes its connections. That must happen while the channel is open, or the
  /// peers would get no CONNECTION_CLOSE and wait for their idle timeout.
  private static void closeConnections(Channel channel) {
    try {
      channel
          .eventLoop()
          .execute(
              () -> {
                if (channel.isOpen() && channel.pipeline().get(QUIC) != null) {
                  channel.pipeline().remove(QUIC);
                  channel.pipeline().remove(DirectIoHandler.class); // It refers to the codec.
                }
              });
    } catch (RejectedExecutionException _) {
      // The event loop has terminated, which closed its channels.
    }
  }
}
