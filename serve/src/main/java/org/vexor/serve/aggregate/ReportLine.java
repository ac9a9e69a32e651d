package org.vexor.serve.aggregate;

import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.ByteBuffer;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.vexor.base.net.Connector;

/// One WebSocket connection from a node to its aggregator. One thread calls its methods, and the
/// HTTP client's threads call the listener methods.
final class ReportLine implements WebSocket.Listener {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(20);
  private static final long IDLE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);
  private static final int UNAUTHORIZED = 401;

  private CompletableFuture<WebSocket> socket = new CompletableFuture<>();
  private CompletableFuture<?> sending = CompletableFuture.completedFuture(null);

  /// This field and the following ones are written by the HTTP client's threads.
  private volatile Optional<String> closeReason = Optional.empty();

  private volatile boolean isViewed;
  private volatile boolean isAccepted;
  private volatile long receivedNs = System.nanoTime();

  private ReportLine() {}

  /// Starts connecting.
  static ReportLine open(
      Connector connector, HttpClient http, URI address, Optional<String> token) {
    var line = new ReportLine();
    line.socket =
        connector.webSocket(
            http, address, CONNECT_TIMEOUT, token.map(secret -> "Bearer " + secret), line);
    return line;
  }

  /// Why the connection has ended; empty while it is open or connecting.
  Optional<String> closeReason() {
    if (closeReason.isPresent()) {
      return closeReason;
    }
    if (socket.isCompletedExceptionally()) {
      return Optional.of(reason(socket.exceptionNow()));
    }
    if (sending.isCompletedExceptionally()) {
      return Optional.of(reason(sending.exceptionNow()));
    }
    return System.nanoTime() - receivedNs > IDLE_TIMEOUT_NS
        ? Optional.of("no response for 60 s")
        : Optional.empty();
  }

  private static String reason(Throwable failure) {
    Throwable cause =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    if (cause instanceof WebSocketHandshakeException refused) {
      int status = refused.getResponse().statusCode();
      if (status == Connector.PROXY_AUTHENTICATION_REQUIRED) {
        return Connector.PROXY_AUTHENTICATION_FAILED
            + "; check the password in --report-proxy, HTTPS_PROXY or HTTP_PROXY";
      }
      return status == UNAUTHORIZED
          ? "authentication failed (HTTP 401); check --report-token"
          : "WebSocket upgrade failed: HTTP "
              + status
              + ". Check the URL; a reverse proxy must pass the Upgrade header";
    }
    if (cause instanceof ConnectException && cause.getMessage() == null) {
      return cause.getCause() instanceof UnresolvedAddressException
          ? "the host name does not resolve"
          : "Connection refused";
    }
    return cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
  }

  /// Whether the aggregator has accepted this node.
  boolean isAccepted() {
    return isAccepted;
  }

  /// Whether a dashboard client of the aggregator is viewing this node's page.
  boolean isViewed() {
    return isViewed;
  }

  /// Whether all earlier sends have completed.
  boolean isIdle() {
    return sending.isDone();
  }

  /// Sends events, followed by a ping.
  void send(List<String> events) {
    CompletableFuture<WebSocket> sent = socket;
    for (String event : events) {
      sent = sent.thenCompose(to -> to.sendText(event, true));
    }
    sending = sent.thenCompose(to -> to.sendPing(ByteBuffer.allocate(0)));
  }

  void abort() {
    var _ = socket.thenAccept(WebSocket::abort);
  }

  @Override
  public @Nullable CompletionStage<?> onText(WebSocket from, CharSequence text, boolean last) {
    String message = text.toString();
    receivedNs = System.nanoTime();
    if (message.startsWith(Uplink.REFUSED)) {
      closeReason = Optional.of(message.substring(Uplink.REFUSED.length()));
    } else {
      isViewed = message.equals(Uplink.SEND_ALL);
      isAccepted = true;
    }
    from.request(1);
    return null;
  }

  @Override
  public @Nullable CompletionStage<?> onPong(WebSocket from, ByteBuffer message) {
    receivedNs = System.nanoTime();
    from.request(1);
    return null;
  }

  @Override
  public @Nullable CompletionStage<?> onClose(WebSocket from, int status, String reason) {
    closeReason = closeReason.or(() -> Optional.of("the aggregator closed the connection"));
    return null;
  }

  @Override
  public void onError(WebSocket from, Throwable error) {
    closeReason = closeReason.or(() -> Optional.of(reason(error)));
  }
}
