package org.vexor.masque.local;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.vexor.linux.KernelException;
import org.vexor.masque.client.MasqueClient;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.netty.AcceptErrorHandler;
import org.vexor.netty.BindErrors;
import org.vexor.packet.Endpoint;

/// A transparent proxy: accepts traffic that the kernel intercepts (TPROXY, or REDIRECT for TCP
/// only), and tunnels it to its original destination. Needs Linux and CAP_NET_ADMIN.
///
/// It listens on loopback, and rejects direct connections. Thread-safe; do not call [#close] on an
/// event loop.
public final class TransparentProxy implements AutoCloseable {
  private static final Endpoint IPV4_LOOPBACK = Endpoint.parse("127.0.0.1:0");
  private static final Endpoint IPV6_LOOPBACK = Endpoint.parse("[::1]:0");

  private final ListenerCounters counters = new ListenerCounters();
  private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
  private final EventLoopGroup loops;
  private final List<Channel> tcpListeners = new ArrayList<>();
  private final List<TransparentUdp> udpListeners = new ArrayList<>();
  private final MasqueClient client;
  private final ListenerLimits limits;
  private final TunnelObserver listener;
  private final Function<InetSocketAddress, UdpTarget> targets;

  private TransparentProxy(
      EventLoopGroup loops,
      MasqueClient client,
      ListenerLimits limits,
      TunnelObserver listener,
      Function<InetSocketAddress, UdpTarget> targets) {
    this.targets = targets;
    this.client = client;
    this.limits = limits;
    this.listener = listener;
    this.loops = loops;
  }

  /// Binds the ports and starts serving, also over IPv6 if the loopback interface has it.
  ///
  /// @param loops event loops for epoll channels, preferably those of `client`
  /// @param client the MASQUE client, which [#close] does not close
  /// @param targets gives the target of the tunnel for an original destination
  /// @throws IllegalStateException if the loopback interface is down, or CAP_NET_ADMIN is missing
  public static TransparentProxy start(
      EventLoopGroup loops,
      MasqueClient client,
      ListenerLimits limits,
      TunnelObserver listener,
      Function<InetSocketAddress, UdpTarget> targets) {
    NetworkInterface loopback =
        activeLoopback()
            .orElseThrow(
                () ->
                    new IllegalStateException("the loopback interface is down: ip link set lo up"));
    var proxy = new TransparentProxy(loops, client, limits, listener, targets);
    try {
      proxy.listen(IPV4_LOOPBACK);
      // With IP_TRANSPARENT, binding ::1 would succeed even where IPv6 is disabled.
      if (loopback.inetAddresses().anyMatch(Inet6Address.class::isInstance)) {
        proxy.listen(IPV6_LOOPBACK);
      }
    } catch (KernelException | IllegalStateException e) {
      proxy.close();
      throw new IllegalStateException(e.getMessage(), e);
    }
    return proxy;
  }

  private static Optional<NetworkInterface> activeLoopback() {
    try {
      NetworkInterface loopback = NetworkInterface.getByName("lo");
      return loopback != null && loopback.isUp() ? Optional.of(loopback) : Optional.empty();
    } catch (SocketException _) {
      return Optional.empty();
    }
  }

  private void listen(Endpoint address) {
    udpListeners.add(
        new TransparentUdp(address, loops.next(), client, limits, counters, listener, targets));
    ChannelFuture bindFuture =
        new ServerBootstrap()
            .group(loops)
            .channel(EpollServerSocketChannel.class)
            .option(EpollChannelOption.IP_TRANSPARENT, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
            .childOption(ChannelOption.AUTO_READ, false)
            // The application is already connected, so only a relayed FIN may end it cleanly.
            .childOption(ChannelOption.SO_LINGER, 0)
            .handler(new AcceptErrorHandler())
            .childHandler(new Acceptor())
            .bind(address.toSocketAddress())
            .awaitUninterruptibly();
    if (!bindFuture.isSuccess()) {
      throw new IllegalStateException(
          BindErrors.describe(address.toSocketAddress(), bindFuture.cause()), bindFuture.cause());
    }
    tcpListeners.add(bindFuture.channel());
  }

  /// Returns the listening addresses to which the kernel must redirect TCP connections, one per IP
  /// version.
  public List<Endpoint> tcp() {
    return tcpListeners.stream()
        .map(serverChannel -> Endpoint.of((InetSocketAddress) serverChannel.localAddress()))
        .toList();
  }

  /// Returns the listening addresses to which the kernel must redirect UDP datagrams, one per IP
  /// version.
  public List<Endpoint> udp() {
    return udpListeners.stream().map(TransparentUdp::address).toList();
  }

  public ListenerCounters counters() {
    return counters;
  }

  @Override
  public void close() {
    tcpListeners.forEach(serverChannel -> serverChannel.close().awaitUninterruptibly());
    udpListeners.forEach(TransparentUdp::close);
    var _ = connections.close().awaitUninterruptibly();
  }

  private final class Acceptor extends ChannelInitializer<Channel> {
    @Override
    protected void initChannel(Channel channel) {
      Optional<InetSocketAddress> target = OriginalTarget.of(channel);
      if (target.isEmpty() || connections.size() >= limits.connections()) {
        (target.isEmpty() ? counters.unexpectedSenders : counters.connectionsRefused).increment();
        var _ = channel.close();
        return;
      }
      counters.connectionsOpened.increment();
      channel.closeFuture().addListener(_ -> counters.connectionsClosed.increment());
      connections.add(channel);
      UdpTarget destination = targets.apply(target.get());
      client.connectTcp(
          destination.toString(),
          new TransparentConnection(channel, destination, counters, listener));
    }
  }
}
