package org.vexor.masque.local;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramPacket;
import java.net.InetSocketAddress;
import org.vexor.masque.client.MasqueClient;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.quic.DatagramTransport;

/// Forwards a local UDP port to one target behind the proxy, with one tunnel per sender address.
/// Thread-safe; do not call [#close] on an event loop.
public final class UdpForwarder implements AutoCloseable {
  private final UdpTarget target;
  private final MasqueClient client;
  private final TunnelObserver listener;
  private final ListenerCounters counters = new ListenerCounters();
  private final TunnelTable<InetSocketAddress> tunnels;
  private final Channel channel;

  private UdpForwarder(
      DatagramTransport transport,
      MasqueClient client,
      UdpTarget target,
      InetSocketAddress listenAddress,
      ListenerLimits limits,
      TunnelObserver listener) {
    this.target = target;
    this.client = client;
    this.listener = listener;
    var bindFuture =
        LocalPort.bind(transport, listenAddress, new LocalHandler()).awaitUninterruptibly();
    if (!bindFuture.isSuccess()) {
      throw new IllegalStateException(
          "cannot bind " + listenAddress + ": " + bindFuture.cause().getMessage(),
          bindFuture.cause());
    }
    channel = bindFuture.channel();
    tunnels = new TunnelTable<>(channel.eventLoop(), limits, counters);
    channel.config().setAutoRead(true);
  }

  /// Binds the port and starts serving.
  ///
  /// @param transport the transport for the local port
  /// @param client the MASQUE client, which [#close] does not close
  /// @param listenAddress the address to bind
  /// @throws IllegalStateException if the address cannot be bound
  public static UdpForwarder start(
      DatagramTransport transport,
      MasqueClient client,
      UdpTarget target,
      InetSocketAddress listenAddress,
      ListenerLimits limits,
      TunnelObserver listener) {
    return new UdpForwarder(
        transport.withOption(ChannelOption.AUTO_READ, false),
        client,
        target,
        listenAddress,
        limits,
        listener);
  }

  /// The bound address, with the actual port if 0 was requested.
  public InetSocketAddress address() {
    return (InetSocketAddress) channel.localAddress();
  }

  public ListenerCounters counters() {
    return counters;
  }

  private void forward(DatagramPacket packet) {
    InetSocketAddress sender = packet.sender();
    tunnels.send(
        sender,
        () -> client.open(target, new LocalReplies(channel, sender, target, counters, listener)),
        LocalPort.copy(channel, packet.content()));
  }

  @Override
  public void close() {
    var _ = channel.close().awaitUninterruptibly();
    var _ = channel.eventLoop().submit(tunnels::close).awaitUninterruptibly();
  }

  private final class LocalHandler extends SimpleChannelInboundHandler<DatagramPacket> {
    @Override
    protected void channelRead0(ChannelHandlerContext context, DatagramPacket packet) {
      forward(packet);
    }

    /// Counts a reply as dropped. On this channel, an exception means that sending a reply caused
    /// an ICMP error. That concerns only one sender, so the port stays open.
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      counters.droppedIn.increment();
    }
  }
}
