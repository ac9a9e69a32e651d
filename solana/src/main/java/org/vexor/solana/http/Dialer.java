package org.vexor.solana.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.EventLoop;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.net.http.HttpConnectTimeoutException;
import java.nio.channels.ClosedChannelException;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.vexor.base.net.Connector;
import org.vexor.base.net.HttpProxy;
import org.vexor.base.net.Target;

/// Opens the channels of an [HttpClient] without blocking. Thread-safe.
final class Dialer {
  private static final int MAX_HEADER_BYTES = 64 << 10;

  private final Connector connector;
  private final Duration timeout;
  private final ChannelGroup channels =
      new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE, /* stayClosed= */ true);

  Dialer(Connector connector, Duration timeout) {
    this.connector = connector;
    this.timeout = timeout;
  }

  CompletableFuture<Optional<HttpProxy>> route(Target target) {
    return Futures.onVirtualThread(() -> connector.route(target));
  }

  /// Returns a channel on `loop`, with TLS if the target needs it, an HTTP codec, and `handler`.
  ///
  /// @param isTunnel whether the proxy is asked to CONNECT, rather than to forward each request
  CompletableFuture<Channel> connect(
      Target target,
      Optional<HttpProxy> route,
      boolean isTunnel,
      EventLoop loop,
      ChannelHandler handler) {
    return Futures.onVirtualThread(() -> open(target, route, isTunnel, handler))
        .thenCompose(channel -> register(channel, loop))
        .exceptionallyCompose(failure -> CompletableFuture.failedFuture(classify(failure, route)));
  }

  private Channel open(
      Target target, Optional<HttpProxy> route, boolean isTunnel, ChannelHandler handler)
      throws IOException {
    Optional<SslHandler> tls =
        target.kind() == Target.Kind.STREAM ? Optional.of(tls(target)) : Optional.empty();
    long deadlineNs = System.nanoTime() + timeout.toNanos();
    var channel = new NioSocketChannel(connector.openChannel(target, route, isTunnel, timeout));
    if (tls.isPresent()) {
      long remainingMs = TimeUnit.NANOSECONDS.toMillis(deadlineNs - System.nanoTime());
      tls.get().setHandshakeTimeoutMillis(Math.max(1, remainingMs));
      channel.pipeline().addLast(tls.get());
    }
    var limits =
        new HttpDecoderConfig()
            .setMaxHeaderSize(MAX_HEADER_BYTES)
            .setMaxChunkSize(Integer.MAX_VALUE);
    channel.pipeline().addLast(new HttpClientCodec(limits, false, false), handler);
    return channel;
  }

  /// Verifies the certificate chain and the host name (RFC 9525).
  private static SslHandler tls(Target target) throws IOException {
    try {
      SSLEngine engine = SSLContext.getDefault().createSSLEngine(target.host(), target.port());
      engine.setUseClientMode(true);
      SSLParameters parameters = engine.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      // By itself, the JDK omits a name without a dot.
      if (NetUtil.createByteArrayFromIpAddressString(target.host()) == null) {
        parameters.setServerNames(List.of(new SNIHostName(target.host().replaceFirst("\\.$", ""))));
      }
      engine.setSSLParameters(parameters);
      return new SslHandler(engine, Thread::startVirtualThread);
    } catch (NoSuchAlgorithmException e) {
      throw new IOException("cannot initialize TLS: " + e.getMessage(), e);
    }
  }

  /// Adds a channel to the event loop, and completes its TLS handshake.
  private CompletableFuture<Channel> register(Channel channel, EventLoop loop) {
    var ready = new CompletableFuture<Channel>();
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    Runnable register =
        () -> {
          Future<?> registration = loop.register(channel);
          boolean _ = channels.add(channel);
          Future<?> last =
              tls == null || !registration.isSuccess() ? registration : tls.handshakeFuture();
          var _ =
              last.addListener(
                  _ -> {
                    boolean _ =
                        last.isSuccess()
                            ? ready.complete(channel)
                            : ready.completeExceptionally(last.cause());
                  });
        };
    if (!Futures.runOn(loop, register)) {
      channel.unsafe().closeForcibly();
      return CompletableFuture.failedFuture(HttpClient.closed());
    }
    return ready;
  }

  /// A `ConnectException` or an `HttpConnectTimeoutException` means that the first hop is
  /// unreachable.
  private Throwable classify(Throwable failure, Optional<HttpProxy> route) {
    Throwable cause = Futures.cause(failure);
    return switch (cause) {
      case SocketTimeoutException e when route.isPresent() ->
          new HttpConnectTimeoutException(e.getMessage());
      case SocketTimeoutException _, SslHandshakeTimeoutException _ -> timeoutAfter(timeout);
      case UnknownHostException _ -> new ConnectException("no such host").initCause(cause);
      case SocketException _ -> new ConnectException(cause.getMessage()).initCause(cause);
      default -> asIoException(cause);
    };
  }

  static IOException timeoutAfter(Duration timeout) {
    return new HttpConnectTimeoutException("connect timeout after " + timeout.toSeconds() + " s");
  }

  /// Converts the failure of a channel to one with a message.
  static IOException asIoException(Throwable failure) {
    Throwable cause = Futures.cause(failure);
    return switch (cause) {
      case DecoderException _ when cause.getCause() instanceof IOException inner -> inner;
      case ClosedChannelException _ -> new IOException("the connection was closed", cause);
      case IOException e when e.getMessage() != null -> e;
      default ->
          new IOException(
              cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage(),
              cause);
    };
  }

  /// Closes all channels, including those that are still connecting.
  void close() {
    var _ = channels.close();
  }
}
