package org.vexor.serve.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.function.Consumer;
import org.vexor.netty.AcceptErrorHandler;
import org.vexor.quic.tls.TcpTlsContext;

/// Binds the ports of an HTTP server. Connections that its [ConnectionLimit] refuses get status
/// 503. Do not call its methods on the event loop.
public final class HttpAcceptor {
  /// The maximum number of connections beyond the limit that are kept open to receive status 503.
  /// Further ones are closed without a response.
  private static final int MAX_EXCESS_CONNECTIONS = 64;

  private final EventLoopGroup eventLoop;
  private final Optional<TcpTlsContext> tls;
  private final int maxConnections;
  final ConnectionLimit limit;
  private final Consumer<Channel> onAccepted;
  private final ChannelGroup acceptedConnections;
  private final ChannelGroup excessConnections;

  /// Creates an acceptor with no bound port.
  ///
  /// @param eventLoop an event loop group with a single thread, which also runs the callbacks
  /// @param onAccepted adds the HTTP handlers to a connection's pipeline, after the TLS handler
  public HttpAcceptor(
      EventLoopGroup eventLoop,
      Optional<TcpTlsContext> tls,
      int maxConnections,
      Refusals refusals,
      Consumer<Channel> onAccepted) {
    this.eventLoop = eventLoop;
    this.tls = tls;
    this.maxConnections = maxConnections;
    limit = new ConnectionLimit(maxConnections, refusals);
    this.onAccepted = onAccepted;
    acceptedConnections = new DefaultChannelGroup(eventLoop.next());
    excessConnections = new DefaultChannelGroup(eventLoop.next());
  }

  /// Binds an address and waits for the outcome, so the returned future is already complete. All
  /// bound addresses share the connection limit.
  public ChannelFuture bind(InetSocketAddress address) {
    return new ServerBootstrap()
        .group(eventLoop)
        .channel(NioServerSocketChannel.class)
        .handler(new AcceptErrorHandler())
        .childHandler(
            new ChannelInitializer<>() {
              @Override
              protected void initChannel(Channel connection) {
                accept(connection);
              }
            })
        .bind(address)
        .awaitUninterruptibly();
  }

  private void accept(Channel connection) {
    if (limit.admit(connection)) {
      register(acceptedConnections, connection);
      onAccepted.accept(connection);
      return;
    }
    if (excessConnections.size() < MAX_EXCESS_CONNECTIONS) {
      register(excessConnections, connection);
      connection.pipeline().addLast(HttpLimits.codec(), new ExcessConnection(maxConnections));
    } else {
      var _ = connection.close();
    }
  }

  private void register(ChannelGroup group, Channel connection) {
    boolean _ = group.add(connection);
    tls.ifPresent(context -> connection.pipeline().addLast(context.accept(connection.alloc())));
  }

  /// Closes all connections, and waits until they are closed.
  void closeConnections() {
    var _ = acceptedConnections.close().awaitUninterruptibly();
    var _ = excessConnections.close().awaitUninterruptibly();
  }
}
