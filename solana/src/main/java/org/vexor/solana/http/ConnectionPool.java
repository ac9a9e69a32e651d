package org.vexor.solana.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.vexor.base.net.HttpProxy;
import org.vexor.base.net.Target;

/// The connections to one URL on one event loop. Only that loop may call the methods.
final class ConnectionPool {
  /// How long a route is used before the router is asked again, which takes another thread.
  private static final long ROUTE_LIFETIME_NS = TimeUnit.SECONDS.toNanos(1);

  private final Target target;
  private final String host;
  private final String path;
  private final Dialer dialer;
  private final EventLoop loop;

  /// The most recently used connection is last, so that the others can expire.
  private final Deque<PooledConnection> idle = new ArrayDeque<>();

  private Optional<HttpProxy> route = Optional.empty();
  private long routeExpiryNs = System.nanoTime();

  ConnectionPool(URI url, Dialer dialer, EventLoop loop) {
    this.dialer = dialer;
    this.loop = loop;
    target = Target.of(url);
    URI ascii = URI.create(url.toASCIIString());
    boolean hasDefaultPort = target.port() == (target.kind() == Target.Kind.HTTP ? 80 : 443);
    host = hasDefaultPort ? ascii.getHost() : target.authority();
    path =
        (ascii.getRawPath().isEmpty() ? "/" : ascii.getRawPath())
            + (ascii.getRawQuery() == null ? "" : "?" + ascii.getRawQuery());
  }

  void send(Exchange exchange) {
    exchange.begin();
    if (System.nanoTime() - routeExpiryNs < 0) {
      sendOverRoute(exchange);
      return;
    }
    then(
        dialer.route(target),
        exchange,
        selected -> {
          route = selected;
          routeExpiryNs = System.nanoTime() + ROUTE_LIFETIME_NS;
          List.copyOf(idle).stream().filter(each -> !isCurrent(each)).forEach(this::discard);
          sendOverRoute(exchange);
        });
  }

  private void sendOverRoute(Exchange exchange) {
    if (exchange.response.isDone()) {
      return;
    }
    PooledConnection reused = idle.pollLast();
    if (reused != null) {
      reused.send(exchange, request(exchange.post, reused.route));
    } else {
      sendOnNewConnection(exchange);
    }
  }

  void sendOnNewConnection(Exchange exchange) {
    var connection = new PooledConnection(this, route);
    boolean isTunnel = target.kind() != Target.Kind.HTTP;
    then(
        dialer.connect(target, route, isTunnel, loop, connection),
        exchange,
        _ -> {
          if (exchange.response.isDone()) {
            release(connection);
          } else {
            connection.send(exchange, request(exchange.post, connection.route));
          }
        });
  }

  /// Continues on the event loop, or fails the exchange there.
  private <T> void then(CompletableFuture<T> step, Exchange exchange, Consumer<T> next) {
    var _ =
        step.whenComplete(
            (value, failure) -> {
              Runnable task =
                  failure == null
                      ? () -> next.accept(value)
                      : () -> exchange.fail(Dialer.asIoException(failure));
              if (!Futures.runOn(loop, task)) {
                boolean _ = exchange.response.completeExceptionally(HttpClient.closed());
              }
            });
  }

  /// A proxy gets a request without TLS in the absolute form (RFC 9112 §3.2.2).
  private FullHttpRequest request(Post post, Optional<HttpProxy> proxy) {
    Optional<HttpProxy> forwarder = proxy.filter(_ -> target.kind() == Target.Kind.HTTP);
    var request =
        new DefaultFullHttpRequest(
            HttpVersion.HTTP_1_1,
            HttpMethod.POST,
            forwarder.isPresent() ? "http://" + host + path : path,
            Unpooled.wrappedBuffer(post.body()));
    request
        .headers()
        .add("Host", host)
        .add("User-Agent", HttpClient.USER_AGENT)
        .addInt("Content-Length", post.body().length)
        .add(post.headers());
    forwarder
        .flatMap(HttpProxy::authorization)
        .ifPresent(value -> request.headers().add("Proxy-Authorization", value));
    return request;
  }

  private boolean isCurrent(PooledConnection connection) {
    return connection.route.map(HttpProxy::toString).equals(route.map(HttpProxy::toString));
  }

  /// Takes back a connection that has no request.
  void release(PooledConnection connection) {
    if (isCurrent(connection) && connection.beginIdle()) {
      idle.add(connection);
    } else {
      connection.close();
    }
  }

  void discard(PooledConnection connection) {
    idle.remove(connection);
    connection.close();
  }
}
