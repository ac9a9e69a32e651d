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

/// One WebSocket connection from a node to its aggregator. The [WebSocket.Listener] methods run on
/// the HTTP client's threads; all other methods must be called from a single thread.
final class ReportConnection implements WebSocket.Listener {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(20);
  private static final long IDLE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);
  private static final int UNAUTHORIZED = 401;

  private CompletableFuture<WebSocket> socket = new CompletableFuture<>();
  private CompletableFuture<?> lastSend = CompletableFuture.completedFuture(null);

  /// This field and the three after it are written by the HTTP client's threads.
  private volatile Optional<String> closeReason = Optional.empty();

  private volatile boolean isViewed;
  private volatile boolean isAccepted;
  private volatile long lastReceivedNs = System.nanoTime();

  private ReportConnection() {}

  /// Starts connecting to the aggregator at `address`, and returns without waiting.
  ///
  /// @param token the bearer token, if the aggregator requires one
  static ReportConnection open(
      Connector connector, HttpClient http, URI address, Optional<String> token) {
    var connection = new ReportConnection();
    connection.socket =
        connector.webSocket(
            http, address, CONNECT_TIMEOUT, token.map(secret -> "Bearer " + secret), connection);
    return connection;
  }

  /// Why the connection has ended; empty while it is open or connecting.
  Optional<String> closeReason() {
    if (closeReason.isPresent()) {
      return closeReason;
    }
    if (socket.isCompletedExceptionally()) {
      return Optional.of(describeFailure(socket.exceptionNow()));
    }
    if (lastSend.isCompletedExceptionally()) {
      return Optional.of(describeFailure(lastSend.exceptionNow()));
    }
    return System.nanoTime() - lastReceivedNs > IDLE_TIMEOUT_NS
        ? Optional.of("no response for 60 s")
        : Optional.empty();
  }

  private static String describeFailure(Throwable failure) {
    Throwable cause =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    if (cause instanceof WebSocketHandshakeException handshakeFailure) {
      int status = handshakeFailure.getResponse().statusCode();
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
  boolean isSendComplete() {
    return lastSend.isDone();
  }

  /// Sends events, followed by a ping.
  void send(List<String> events) {
    CompletableFuture<WebSocket> sent = socket;
    for (String event : events) {
      sent = sent.thenCompose(webSocket -> webSocket.sendText(event, true));
    }
    lastSend = sent.thenCompose(webSocket -> webSocket.sendPing(ByteBuffer.allocate(0)));
  }

  void abort() {
    var _ = socket.thenAccept(WebSocket::abort);
  }

  @Override
  public @Nullable CompletionStage<?> onText(WebSocket webSocket, CharSequence text, boolean last) {
    String message = text.toString();
    lastReceivedNs = System.nanoTime();
    if (message.startsWith(Uplink.REFUSED_PREFIX)) {
      closeReason = Optional.of(message.substring(Uplink.REFUSED_PREFIX.length()));
    } else {
      isViewed = message.equals(Uplink.SEND_ALL);
      isAccepted = true;
    }
    webSocket.request(1);
    return null;
  }

  @Override
  public @Nullable CompletionStage<?> onPong(WebSocket webSocket, ByteBuffer message) {
    lastReceivedNs = System.nanoTime();
    webSocket.request(1);
    return null;
  }

  @Override
  public @Nullable CompletionStage<?> onClose(WebSocket webSocket, int status, String reason) {
    closeReason = closeReason.or(() -> Optional.of("the aggregator closed the connection"));
    return null;
  }

  @Override
  public void onError(WebSocket webSocket, Throwable error) {
    closeReason = closeReason.or(() -> Optional.of(describeFailure(error)));
  }
}
