package org.vexor.masque.link;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.vexor.base.host.FileDescriptors;
import org.vexor.base.net.Connector;
import org.vexor.base.net.HttpProxy;
import org.vexor.base.net.Target;
import org.vexor.masque.channel.TlsErrorHandler;
import org.vexor.masque.dial.AddressRace;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http2.Http2Connection;
import org.vexor.masque.http2.Http2Options;
import org.vexor.quic.tls.TcpTlsContext;
import org.vexor.quic.tls.TlsOptions;

/// Connects to a proxy with TLS over TCP. If the proxy has several addresses, they are raced with
/// Happy Eyeballs. ALPN selects HTTP/2 or HTTP/1.1. If the proxy selects HTTP/2 but does not offer
/// Extended CONNECT, the dialer reconnects with HTTP/1.1.
public final class TcpDialer implements Dialer, AutoCloseable {
  private static final long CLOSE_TIMEOUT_SECONDS = 2;

  private final Destination destination;
  private final TcpTransport transport;
  private final List<HttpVersion> versions;
  private final Duration timeout;

  /// All open channels, including those of connection attempts that lost the Happy Eyeballs race.
  private final ChannelGroup channels;

  /// The TLS contexts, by the HTTP versions that they offer.
  private final Map<List<HttpVersion>, TcpTlsContext> contexts = new HashMap<>();

  private TlsOptions tls;

  /// Creates a dialer.
  ///
  /// @param versions HTTP/2, HTTP/1.1 or both, in order of preference
  /// @param timeout applies separately to the TCP connection, the TLS handshake and the proxy's
  ///   SETTINGS
  public TcpDialer(
      Destination destination,
      TcpTransport transport,
      TlsOptions tls,
      List<HttpVersion> versions,
      Duration timeout) {
    this.destination = destination;
    this.transport = transport;
    this.tls = tls;
    this.versions = List.copyOf(versions);
    this.timeout = timeout;
    channels = new DefaultChannelGroup(transport.loops().next(), true);
  }

  /// Returns the TLS context that offers these versions. It is created lazily, because creating the
  /// JDK's first TLS context is slow and is unnecessary while HTTP/3 works.
  private synchronized TcpTlsContext context(List<HttpVersion> offeredVersions) {
    return contexts.computeIfAbsent(
        offeredVersions,
        offered ->
            TcpTlsContext.client(
                tls.withApplicationProtocols(offered.stream().map(HttpVersion::alpn).toList())));
  }

  /// Replaces the TLS options of future connections, and discards the cached TLS sessions.
  public synchronized void updateTls(TlsOptions newTls) {
    tls = newTls;
    contexts.clear();
  }

  @Override
  public String name() {
    return String.join(" and ", versions.stream().map(HttpVersion::label).toList());
  }

  @Override
  public CompletionStage<ProxyLink> dial() {
    return connect(() -> context(versions), this::link, TcpDialer::closeUnusedLink)
        .thenCompose(Function.identity());
  }

  /// Closes all channels, and waits briefly for them to close. Call it before shutting down the
  /// event loops, and never from an event loop.
  @Override
  public void close() {
    boolean _ = channels.close().awaitUninterruptibly(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  /// Opens a connection for HTTP/1.1.
  private CompletionStage<Channel> connectHttp1() {
    return connect(
        () -> context(List.of(HttpVersion.HTTP_1_1)), Function.identity(), TcpDialer::close);
  }

  private static void close(Channel channel) {
    var _ = channel.close();
  }

  private static void closeUnusedLink(CompletionStage<ProxyLink> link) {
    var _ = link.thenAccept(created -> created.close("another address connected first"));
  }

  /// Connects and completes the TLS handshake, either directly or through the HTTP proxy that the
  /// [Connector] selects.
  ///
  /// @param context supplies the TLS context; it is called outside the event loops, because
  ///   creating the first context is slow
  /// @param onHandshake called on the event loop after the handshake, to set up the pipeline before
  ///   the proxy's first bytes are read
  /// @param closeUnused closes the result of an attempt that succeeded after the attempt to another
  ///   address had already succeeded
  private <T> CompletionStage<T> connect(
      Supplier<TcpTlsContext> context, Function<Channel, T> onHandshake, Consumer<T> closeUnused) {
    return CompletableFuture.supplyAsync(this::selectHttpProxy, Thread::startVirtualThread)
        .thenCompose(
            httpProxy -> {
              Destination firstHop =
                  httpProxy
                      .map(
                          proxy ->
                              new Destination(proxy.host(), proxy.port(), destination.resolver()))
                      .orElse(destination);
              return firstHop
                  .resolve()
                  .thenComposeAsync(
                      addresses -> {
                        TcpTlsContext tlsContext = context.get();
                        return AddressRace.run(
                            addresses,
                            address ->
                                connect(
                                    tlsContext,
                                    onHandshake,
                                    new InetSocketAddress(address, firstHop.port()),
                                    httpProxy),
                            closeUnused);
                      },
                      Thread::startVirtualThread);
            });
  }

  private Target target() {
    return new Target(destination.host(), destination.port(), Target.Kind.MASQUE);
  }

  /// Returns the HTTP proxy through which to reach the destination, or empty to connect directly.
  private Optional<HttpProxy> selectHttpProxy() {
    try {
      return Connector.SYSTEM.route(target());
    } catch (IOException e) {
      throw new DialException(DialException.Stage.CONNECTION, String.valueOf(e.getMessage()));
    }
  }

  private <T> CompletionStage<T> connect(
      TcpTlsContext context,
      Function<Channel, T> onHandshake,
      InetSocketAddress address,
      Optional<HttpProxy> httpProxy) {
    var result = new CompletableFuture<T>();
    var tlsInitializer = new TlsInitializer<>(context, onHandshake, result);
    ChannelFuture connectFuture =
        new Bootstrap()
            .group(transport.loops())
            .channelFactory(transport.channels())
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, Math.toIntExact(timeout.toMillis()))
            .option(ChannelOption.TCP_NODELAY, true)
            .handler(
                httpProxy
                    .<ChannelHandler>map(
                        proxy ->
                            new HttpConnectHandler(
                                proxy, target(), timeout, tlsInitializer, result))
                    .orElse(tlsInitializer))
            .connect(address);
    if (connectFuture.cause() instanceof ChannelException failure) {
      // There is no socket, and closing the placeholder channel would throw.
      FileDescriptors.PROCESS.recordFailure("connect to the MASQUE proxy", failure);
    } else {
      boolean _ = channels.add(connectFuture.channel());
    }
    connectFuture.addListener(
        (ChannelFuture future) -> {
          if (!future.isSuccess()) {
            result.completeExceptionally(
                new DialException(
                    DialException.Stage.CONNECTION,
                    httpProxy.map(proxy -> "HTTP proxy " + proxy + ": ").orElse("")
                        + DialException.reason(future.cause())));
          }
        });
    return result;
  }

  /// Adds TLS to a channel, and completes `result` with the outcome of the handshake.
  private final class TlsInitializer<T> extends ChannelInitializer<Channel> {
    private final TcpTlsContext context;
    private final Function<Channel, T> onHandshake;
    private final CompletableFuture<T> result;

    private TlsInitializer(
        TcpTlsContext context, Function<Channel, T> onHandshake, CompletableFuture<T> result) {
      this.context = context;
      this.onHandshake = onHandshake;
      this.result = result;
    }

    @Override
    protected void initChannel(Channel channel) {
      SslHandler sslHandler =
          context.connect(channel.alloc(), destination.host(), destination.port());
      sslHandler.setHandshakeTimeoutMillis(timeout.toMillis());
      channel.pipeline().addLast(sslHandler, new TlsErrorHandler());
      sslHandler
          .handshakeFuture()
          .addListener((Future<Channel> future) -> onHandshakeDone(sslHandler, future));
    }

    private void onHandshakeDone(SslHandler sslHandler, Future<Channel> future) {
      if (!future.isSuccess()) {
        result.completeExceptionally(
            new DialException(DialException.Stage.HANDSHAKE, DialException.reason(future.cause())));
      } else if (context.verify(sslHandler.engine()).isEmpty()) {
        result.completeExceptionally(
            new DialException(
                DialException.Stage.HANDSHAKE, "the proxy's key does not match the pinned key"));
        var _ = future.getNow().close();
      } else {
        result.complete(onHandshake.apply(future.getNow()));
      }
    }
  }

  /// Creates the link for the HTTP version that ALPN selected. Called on the channel's event loop.
  private CompletionStage<ProxyLink> link(Channel channel) {
    String selectedProtocol = channel.pipeline().get(SslHandler.class).applicationProtocol();
    if (HttpVersion.HTTP_2.alpn().equals(selectedProtocol)) {
      return createHttp2Link(channel);
    }
    if (versions.contains(HttpVersion.HTTP_1_1)) {
      return CompletableFuture.completedStage(new Http1Link(channel, this::connectHttp1));
    }
    var _ = channel.close();
    return CompletableFuture.failedStage(
        new DialException(DialException.Stage.HANDSHAKE, "the proxy does not support HTTP/2"));
  }

  /// Sets up HTTP/2 and waits for the proxy's SETTINGS. Falls back to HTTP/1.1 if they do not offer
  /// Extended CONNECT.
  private CompletionStage<ProxyLink> createHttp2Link(Channel channel) {
    Http2Connection connection = Http2Connection.client(channel, Http2Options.CLIENT);
    var result = new CompletableFuture<ProxyLink>();
    var settingsTimeout =
        channel
            .eventLoop()
            .schedule(
                () -> {
                  if (result.completeExceptionally(
                      new DialException(
                          DialException.Stage.SETTINGS,
                          "the proxy sent no SETTINGS within " + timeout))) {
                    connection.close();
                  }
                },
                timeout.toNanos(),
                TimeUnit.NANOSECONDS);
    var _ =
        connection
            .settings()
            .whenComplete(
                (peerSettings, failure) -> {
                  settingsTimeout.cancel(false);
                  if (failure != null) {
                    // In TLS 1.3, the proxy's side of the handshake can fail after the client's
                    // side has completed.
                    result.completeExceptionally(
                        new DialException(
                            DialException.Stage.HANDSHAKE,
                            TlsErrorHandler.describeClose(
                                channel, "the connection closed before the proxy sent SETTINGS")));
                  } else if (peerSettings.extendedConnect()) {
                    result.complete(new Http2Link(connection).startMonitoring());
                  } else {
                    connection.close();
                    fallBackToHttp1(result);
                  }
                });
    return result;
  }

  private void fallBackToHttp1(CompletableFuture<ProxyLink> result) {
    if (!versions.contains(HttpVersion.HTTP_1_1)) {
      result.completeExceptionally(
          new DialException(
              DialException.Stage.SETTINGS,
              "the proxy does not offer Extended CONNECT (0x08) over HTTP/2"));
      return;
    }
    var _ =
        connectHttp1()
            .whenComplete(
                (channel, failure) -> {
                  if (failure == null) {
                    result.complete(new Http1Link(channel, this::connectHttp1));
                  } else {
                    result.completeExceptionally(failure);
                  }
                });
  }
}
