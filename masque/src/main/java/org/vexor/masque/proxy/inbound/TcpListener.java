package org.vexor.masque.proxy.inbound;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.vexor.masque.channel.TcpKeepAlive;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.RequestHandler;
import org.vexor.masque.http1.Http1Connection;
import org.vexor.masque.http2.Http2Connection;
import org.vexor.masque.http2.Http2Options;
import org.vexor.masque.proxy.limit.ProxyLimits;
import org.vexor.masque.proxy.tunnel.Client;
import org.vexor.netty.AcceptErrorHandler;
import org.vexor.netty.BindErrors;
import org.vexor.quic.tls.PeerIdentity;
import org.vexor.quic.tls.TcpTlsContext;
import org.vexor.quic.tls.TlsOptions;

/// The proxy's TCP listener, for HTTP/2 and HTTP/1.1 over TLS. Thread-safe.
public final class TcpListener implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(TcpListener.class.getName());
  private static final int BACKLOG = 1_024;

  /// The TLS handshake timeout, which starts at accept and ends with the client's Finished message.
  /// It covers three consecutive timeouts of Vexor's client: for an HTTP proxy's response to
  /// CONNECT, for the client's side of the handshake, and for SETTINGS.
  static final int HANDSHAKE_TIMEOUT_MS = 30_000;

  private static final Duration FIRST_REQUEST_TIMEOUT = Duration.ofMinutes(1);

  /// Limits the output that is queued for a slow client. Datagrams for the client are dropped while
  /// the limit is exceeded.
  private static final WriteBufferWaterMark WRITE_BUFFER_WATER_MARK =
      new WriteBufferWaterMark(128 << 10, 512 << 10);

  private final ProxyLimits limits;
  private final TcpTlsContext tls;
  private final Function<Client, RequestHandler> handlerFactory;
  private final Channel serverChannel;

  /// The open HTTP/2 connections.
  private final Set<Http2Connection> http2 = ConcurrentHashMap.newKeySet();

  private final Map<InetAddress, Integer> connectionsByAddress = new HashMap<>();
  private final LongAdder refusedConnections = new LongAdder();
  private final LongAdder failedHandshakes = new LongAdder();
  private final LongAdder completedHandshakes = new LongAdder();
  private final AtomicReference<@Nullable InetSocketAddress> probeSource = new AtomicReference<>();
  private final Set<Channel> openChannels = ConcurrentHashMap.newKeySet();

  /// Binds the address and starts accepting connections.
  ///
  /// @param handlerFactory creates the request handler for a client's connection
  /// @throws IllegalStateException if the address cannot be bound
  public TcpListener(
      InetSocketAddress address,
      EventLoopGroup loops,
      TlsOptions options,
      ProxyLimits limits,
      Function<Client, RequestHandler> handlerFactory) {
    this.limits = limits;
    this.handlerFactory = handlerFactory;
    tls =
        TcpTlsContext.server(
            options.withApplicationProtocols(
                List.of(HttpVersion.HTTP_2.alpn(), HttpVersion.HTTP_1_1.alpn())));
    ChannelFuture bindFuture =
        new ServerBootstrap()
            .group(loops)
            .channel(NioServerSocketChannel.class)
            .option(ChannelOption.SO_BACKLOG, BACKLOG)
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WRITE_BUFFER_WATER_MARK)
            .handler(new AcceptErrorHandler())
            .childHandler(new Acceptor())
            .bind(address)
            .awaitUninterruptibly();
    if (!bindFuture.isSuccess()) {
      throw new IllegalStateException(
          BindErrors.describe(address, bindFuture.cause()), bindFuture.cause());
    }
    serverChannel = bindFuture.channel();
  }

  public InetSocketAddress address() {
    return (InetSocketAddress) serverChannel.localAddress();
  }

  /// Applies the connection limits to each accepted connection, and starts its TLS handshake.
  private final class Acceptor extends ChannelInitializer<SocketChannel> {
    @Override
    protected void initChannel(SocketChannel channel) {
      InetAddress clientAddress = channel.remoteAddress().getAddress();
      if (channel.remoteAddress().equals(probeSource.get())) {
        probeSource.set(null);
        acceptProbe(channel);
        return;
      }
      if (!tryAcquireConnectionSlot(clientAddress)) {
        refusedConnections.increment();
        var _ = channel.close();
        return;
      }
      openChannels.add(channel);
      channel
          .closeFuture()
          .addListener(
              _ -> {
                openChannels.remove(channel);
                releaseConnectionSlot(clientAddress);
              });
      TcpKeepAlive.enable(channel);
      SslHandler sslHandler = tls.accept(channel.alloc());
      sslHandler.setHandshakeTimeout(HANDSHAKE_TIMEOUT_MS, TimeUnit.MILLISECONDS);
      channel.pipeline().addLast(sslHandler, new HandshakeHandler(sslHandler));
    }
  }

  /// Declares that the next connection from `source` is this process's health probe. It is closed
  /// after the TLS handshake, or at once at the connection limit, and is not counted.
  public void expectProbe(InetSocketAddress source) {
    probeSource.set(source);
  }

  private void acceptProbe(SocketChannel channel) {
    if (isFull()) {
      var _ = channel.close();
      return;
    }
    SslHandler sslHandler = tls.accept(channel.alloc());
    channel.pipeline().addLast(sslHandler, new ProbeHandler());
  }

  /// Closes the connection of a probe when its handshake ends. The probe reports any failure.
  private static final class ProbeHandler extends ChannelInboundHandlerAdapter {
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      var _ = context.close();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      LOG.log(System.Logger.Level.DEBUG, "handshake of the health probe", cause);
      var _ = context.close();
    }
  }

  private boolean tryAcquireConnectionSlot(InetAddress clientAddress) {
    synchronized (connectionsByAddress) {
      int connectionCount = connectionsByAddress.getOrDefault(clientAddress, 0);
      if (isFull() || connectionCount >= limits.connectionsPerAddress()) {
        return false;
      }
      connectionsByAddress.put(clientAddress, connectionCount + 1);
      return true;
    }
  }

  private void releaseConnectionSlot(InetAddress clientAddress) {
    synchronized (connectionsByAddress) {
      var _ =
          connectionsByAddress.computeIfPresent(
              clientAddress, (_, count) -> count == 1 ? null : count - 1);
    }
  }

  /// Installs the handlers for the negotiated HTTP version once the TLS handshake has succeeded.
  private final class HandshakeHandler extends ChannelInboundHandlerAdapter {
    private final SslHandler sslHandler;

    private HandshakeHandler(SslHandler sslHandler) {
      this.sslHandler = sslHandler;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event instanceof SslHandshakeCompletionEvent completion) {
        Optional<PeerIdentity> peer =
            completion.isSuccess() ? tls.verify(sslHandler.engine()) : Optional.empty();
        if (peer.isPresent()) {
          completedHandshakes.increment();
          serve(context.channel(), peer.get());
          var _ = context.pipeline().remove(this);
        } else {
          failedHandshakes.increment();
          var _ = context.close();
        }
      }
      context.fireUserEventTriggered(event);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      LOG.log(System.Logger.Level.DEBUG, () -> "handshake of " + context.channel(), cause);
      var _ = context.close();
    }

    private void serve(Channel channel, PeerIdentity peer) {
      var address = (InetSocketAddress) channel.remoteAddress();
      RequestHandler handler =
          handlerFactory.apply(
              new Client(
                  () -> address,
                  () -> peer,
                  () -> {
                    var _ = channel.close();
                  }));
      if (HttpVersion.HTTP_2.alpn().equals(sslHandler.applicationProtocol())) {
        channel
            .pipeline()
            .addLast(
                new PrefaceDetector(
                    channel,
                    FIRST_REQUEST_TIMEOUT,
                    () -> http2(channel, handler),
                    () -> http1(channel, handler)));
      } else {
        http1(channel, handler);
      }
    }

    /// Serves HTTP/2 on the channel.
    private void http2(Channel channel, RequestHandler handler) {
      Http2Connection connection =
          Http2Connection.server(
              channel, Http2Options.SERVER.withStreams(limits.streamsPerConnection()), handler);
      http2.add(connection);
      IdleTimeouts.closeWhenIdle(connection, limits.idleTimeout());
      channel.closeFuture().addListener(_ -> http2.remove(connection));
    }

    /// Serves HTTP/1.1 on the channel.
    private void http1(Channel channel, RequestHandler handler) {
      Http1Connection.server(
          channel, IdleTimeouts.withFirstRequestTimeout(channel, FIRST_REQUEST_TIMEOUT, handler));
    }
  }

  /// Whether the connection limit is reached.
  public boolean isFull() {
    return openChannels.size() >= limits.connections();
  }

  /// The number of open connections.
  public int connections() {
    return openChannels.size();
  }

  /// The number of connections that were closed because a connection limit was reached.
  public long refusedConnections() {
    return refusedConnections.sum();
  }

  /// The number of clients whose TLS handshake succeeded.
  public long completedHandshakes() {
    return completedHandshakes.sum();
  }

  /// The number of connections whose TLS handshake or certificate verification failed.
  public long failedHandshakes() {
    return failedHandshakes.sum();
  }

  /// Sends GOAWAY on all HTTP/2 connections.
  public void refuseFurtherRequests() {
    http2.forEach(Http2Connection::refuseFurtherRequests);
  }

  /// Closes the listening socket and all connections.
  @Override
  public void close() {
    serverChannel.close().awaitUninterruptibly();
    openChannels.forEach(
        channel -> {
          var _ = channel.close();
        });
  }
}
