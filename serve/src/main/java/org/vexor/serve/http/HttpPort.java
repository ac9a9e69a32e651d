package org.vexor.serve.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.codec.http.HttpServerKeepAliveHandler;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.vexor.netty.BindErrors;
import org.vexor.netty.EventLoops;
import org.vexor.quic.tls.TcpTlsContext;

/// An HTTP/1.1 server that serves an [HttpSite] on one or more addresses. It has one event loop,
/// and runs each request that may block on a virtual thread.
public final class HttpPort implements AutoCloseable {

  private final EventLoopGroup eventLoop =
      new MultiThreadIoEventLoopGroup(
          1, new DefaultThreadFactory("vexor-http", true), NioIoHandler.newFactory());
  private final List<Channel> listeners = new ArrayList<>();
  private final RequestActivity activity = new RequestActivity();
  private final HttpSite site;
  private final HttpLimits limits;
  private final BufferBudget budget;

  private final HttpAcceptor acceptor;

  private HttpPort(HttpSite site, Optional<TcpTlsContext> tls, HttpLimits limits) {
    this.limits = limits;
    budget = limits.equals(HttpLimits.DEFAULT) ? BufferBudget.PROCESS : new BufferBudget(limits);
    this.site = site;
    acceptor =
        new HttpAcceptor(eventLoop, tls, limits.connections(), site.refusals(), this::accept);
  }

  /// Starts a server without TLS.
  ///
  /// @param addresses at least one address to listen on; port 0 selects a free port
  /// @throws IOException if an address cannot be bound; the other addresses are then released
  public static HttpPort start(HttpSite site, InetSocketAddress... addresses) throws IOException {
    return start(site, Optional.empty(), addresses);
  }

  /// Starts a server, which uses TLS if `tls` is present.
  public static HttpPort start(
      HttpSite site, Optional<TcpTlsContext> tls, InetSocketAddress... addresses)
      throws IOException {
    return start(site, tls, HttpLimits.DEFAULT, addresses);
  }

  /// Starts a server with other limits than [HttpLimits#DEFAULT].
  public static HttpPort start(
      HttpSite site, Optional<TcpTlsContext> tls, HttpLimits limits, InetSocketAddress... addresses)
      throws IOException {
    var server = new HttpPort(site, tls, limits);
    for (InetSocketAddress address : addresses) {
      ChannelFuture bindResult = server.acceptor.bind(address);
      if (!bindResult.isSuccess()) {
        server.close();
        throw new IOException(BindErrors.describe(address, bindResult.cause()), bindResult.cause());
      }
      server.listeners.add(bindResult.channel());
    }
    return server;
  }

  private void accept(Channel connection) {
    BufferBudget.Account account = budget.open(connection, site.refusals());
    connection
        .pipeline()
        .addLast(
            new IdleStateHandler(
                true, 0, 0, limits.idleTimeout().toMillis(), TimeUnit.MILLISECONDS));
    HttpLimits.addCodec(connection, account);
    connection
        .pipeline()
        .addLast(
            new UndecodableRequests(site.refusals()::add),
            new RequestDeadline(site.refusals()),
            new HttpServerKeepAliveHandler(),
            new RequestAggregator(account, site.refusals()),
            new HttpConnection(site, limits, account, activity, acceptor.limit));
  }

  /// The first bound address.
  public InetSocketAddress address() {
    return (InetSocketAddress) listeners.getFirst().localAddress();
  }

  /// How long no request has been in progress, in nanoseconds. WebSockets and event streams do not
  /// count.
  public long idleNs() {
    return activity.idleNs();
  }

  /// The event loop, so that a watchdog can check that it still runs tasks.
  public Executor executor() {
    return eventLoop;
  }

  /// Stops listening, closes all connections and shuts down the event loop.
  @Override
  public void close() {
    listeners.forEach(listener -> listener.close().awaitUninterruptibly());
    acceptor.closeConnections();
    EventLoops.shutDown(1_000, eventLoop);
  }
}
