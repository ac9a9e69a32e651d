package org.vexor.masque.local;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.vexor.masque.channel.TcpChannels;
import org.vexor.masque.client.MasqueClient;
import org.vexor.netty.AcceptErrorHandler;
import org.vexor.netty.BindErrors;
import org.vexor.quic.DatagramTransport;

/// A local SOCKS5 (RFC 1928) and HTTP proxy that forwards traffic through a MASQUE proxy: TCP with
/// CONNECT, and UDP with CONNECT-UDP. It leaves DNS resolution to the MASQUE proxy. Thread-safe; do
/// not call [#close] on an event loop.
public final class SocksServer implements AutoCloseable {
  private final ListenerCounters counters = new ListenerCounters();
  private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
  private final Channel serverChannel;

  /// Binds the port and starts serving.
  ///
  /// @param loops the event loops for TCP, preferably those of `client`
  /// @param udp the transport for UDP associations
  /// @param client the MASQUE client, which [#close] does not close
  /// @param listenAddress the address to bind
  /// @param login the required credentials; empty disables authentication
  /// @throws IllegalStateException if the address cannot be bound
  public SocksServer(
      EventLoopGroup loops,
      DatagramTransport udp,
      MasqueClient client,
      InetSocketAddress listenAddress,
      ListenerLimits limits,
      Optional<SocksLogin> login,
      TunnelObserver listener) {
    var services = new SocksServices(client, udp, limits, login, listener, counters);
    ChannelFuture bindFuture =
        new ServerBootstrap()
            .group(loops)
            .channel(
                TcpChannels.isEpoll(loops)
                    ? EpollServerSocketChannel.class
                    : NioServerSocketChannel.class)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
            .handler(new AcceptErrorHandler())
            .childHandler(new Acceptor(services))
            .bind(listenAddress)
            .awaitUninterruptibly();
    if (!bindFuture.isSuccess()) {
      throw new IllegalStateException(
          BindErrors.describe(listenAddress, bindFuture.cause()), bindFuture.cause());
    }
    serverChannel = bindFuture.channel();
  }

  /// The bound address, with the actual port if 0 was requested.
  public InetSocketAddress address() {
    return (InetSocketAddress) serverChannel.localAddress();
  }

  public ListenerCounters counters() {
    return counters;
  }

  @Override
  public void close() {
    var _ = serverChannel.close().awaitUninterruptibly();
    var _ = connections.close().awaitUninterruptibly();
  }

  private final class Acceptor extends ChannelInitializer<Channel> {
    private final SocksServices services;

    private Acceptor(SocksServices services) {
      this.services = services;
    }

    @Override
    protected void initChannel(Channel channel) {
      if (connections.size() >= services.limits().connections()) {
        counters.connectionsRefused.increment();
        var _ = channel.close();
        return;
      }
      counters.connectionsOpened.increment();
      channel.closeFuture().addListener(_ -> counters.connectionsClosed.increment());
      connections.add(channel);
      SocksConnection.install(channel, services);
    }
  }
}
