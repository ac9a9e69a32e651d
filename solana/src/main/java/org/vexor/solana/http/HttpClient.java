package org.vexor.solana.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.vexor.base.net.Connector;
import org.vexor.base.net.Target;

/// An HTTP/1.1 and WebSocket client for a few fixed URLs. Its thread starts with the first request
/// that needs it. Thread-safe, and only [#close] blocks.
public final class HttpClient implements WebSocketTransport, AutoCloseable {
  /// Some gateways refuse a request without a `User-Agent`.
  static final String USER_AGENT = "vexor";

  private record PoolKey(EventLoop loop, URI url) {}

  private final Dialer dialer;
  private final Duration connectTimeout;
  private final ClientLoop clientLoop;
  private final Map<PoolKey, ConnectionPool> pools = new ConcurrentHashMap<>();

  /// Each element fails one request that is in progress.
  private final Set<Runnable> pending = ConcurrentHashMap.newKeySet();

  private @Nullable EventLoop loop;
  private volatile boolean isClosed;

  /// Creates a client that shares one thread with the others in this process.
  ///
  /// @param connectTimeout for TCP, the proxy and TLS together
  public HttpClient(Connector connector, Duration connectTimeout) {
    this(connector, connectTimeout, ClientLoop.SHARED);
  }

  private HttpClient(Connector connector, Duration connectTimeout, ClientLoop clientLoop) {
    this.connectTimeout = connectTimeout;
    this.clientLoop = clientLoop;
    dialer = new Dialer(connector, connectTimeout);
  }

  /// Creates a client for traffic that must not delay other clients.
  public static HttpClient withThread(String name, Connector connector, Duration connectTimeout) {
    return new HttpClient(connector, connectTimeout, new ClientLoop(name));
  }

  /// Sends a request, and repeats it once if a reused connection closes without a response.
  /// Cancelling the result closes its connection.
  ///
  /// @param callersLoop a NIO event loop that does the I/O and completes the result
  /// @return fails with a `ConnectException` or an `HttpConnectTimeoutException` if the server or
  ///   the proxy is unreachable, and with an `HttpTimeoutException` if the response is late
  public CompletableFuture<Response> post(URI url, Post post, Optional<EventLoop> callersLoop) {
    EventLoop ioLoop;
    try {
      ioLoop = callersLoop.isPresent() ? callersLoop.get() : loop();
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
    ConnectionPool pool =
        pools.computeIfAbsent(
            new PoolKey(ioLoop, url), _ -> new ConnectionPool(url, dialer, ioLoop));
    var exchange = new Exchange(post, ioLoop);
    failOnClose(exchange.response);
    if (!Futures.runOn(ioLoop, () -> pool.send(exchange))) {
      boolean _ = exchange.response.completeExceptionally(closed());
    }
    return exchange.response;
  }

  @Override
  public CompletableFuture<Channel> open(WebSocketServer server, ChannelHandler handler) {
    Target target = Target.of(server.url());
    var handshake = new WebSocketHandshake(server, connectTimeout, handler);
    CompletableFuture<Channel> opened =
        Futures.onVirtualThread(
                () -> {
                  if (server.url().getRawFragment() != null) {
                    throw new IOException("a WebSocket URL cannot have a fragment; write # as %23");
                  }
                  server.precondition().check();
                  return loop();
                })
            .thenCompose(
                ioLoop ->
                    dialer
                        .route(target)
                        .thenCompose(
                            route ->
                                dialer.connect(
                                    target, route, /* isTunnel= */ true, ioLoop, handshake)))
            .thenCompose(handshake::start);
    failOnClose(opened);
    return opened;
  }

  private void failOnClose(CompletableFuture<?> result) {
    Runnable fail = () -> result.completeExceptionally(closed());
    pending.add(fail);
    var _ = result.whenComplete((_, _) -> pending.remove(fail));
    if (isClosed) {
      fail.run();
    }
  }

  private synchronized EventLoop loop() throws IOException {
    if (isClosed) {
      throw closed();
    }
    if (loop == null) {
      loop = clientLoop.acquire();
    }
    return loop;
  }

  static IOException closed() {
    return new IOException("the HTTP client is closed");
  }

  /// Closes all connections, and fails their requests.
  @Override
  public void close() {
    EventLoop acquired;
    synchronized (this) {
      isClosed = true;
      acquired = loop;
      loop = null;
    }
    pending.forEach(Runnable::run);
    dialer.close();
    if (acquired != null) {
      clientLoop.release(acquired);
    }
  }
}
