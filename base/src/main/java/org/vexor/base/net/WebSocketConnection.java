package org.vexor.base.net;

import java.net.ConnectException;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.ByteBuffer;
import java.nio.channels.UnresolvedAddressException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.vexor.base.host.Ipv6Support;

/// One connection of a [ReconnectingWebSocket]. It reassembles messages, queues sends, and records
/// the first failure. Thread-safe.
final class WebSocketConnection implements WebSocket.Listener {
  private static final int UNAUTHORIZED = 401;

  /// Reported by the JDK if TCP ends without a close frame (RFC 6455 §7.4.1).
  private static final int ABNORMAL_CLOSURE = 1006;

  /// How much is kept of each end of an oversized message.
  private static final int EXCERPT_CHARS = 256;

  interface Receiver {
    void deliver(WebSocketConnection connection, String text, boolean isOversized);
  }

  private final WebSocketServer server;
  private final ReconnectingWebSocket.Options options;
  private final Receiver messages;
  private final CompletableFuture<WebSocket> socket = new CompletableFuture<>();
  private final AtomicReference<@Nullable String> failure = new AtomicReference<>();
  private final AtomicBoolean hasReceived = new AtomicBoolean();
  private final AtomicLong queuedChars = new AtomicLong();
  private StringBuilder fragments = new StringBuilder();
  private boolean isOversized;

  /// The JDK's WebSocket allows one pending text message and one pending ping.
  private CompletableFuture<WebSocket> lastSend = socket;

  private CompletableFuture<?> lastPing = CompletableFuture.completedFuture(null);

  WebSocketConnection(
      WebSocketServer server, ReconnectingWebSocket.Options options, Receiver messages) {
    this.server = server;
    this.options = options;
    this.messages = messages;
  }

  void connect(WebSocketTransport transport) {
    var _ =
        failOnError(transport.open(server, options.connectTimeout(), this))
            .thenAccept(socket::complete);
  }

  WebSocketServer server() {
    return server;
  }

  boolean isEstablished() {
    return socket.isDone();
  }

  /// Starts delivering messages.
  void startReading() {
    var _ = socket.thenAccept(webSocket -> webSocket.request(1));
  }

  /// Returns whether anything has been received since the previous call.
  boolean pollReceived() {
    return hasReceived.getAndSet(false);
  }

  /// Why the connection has failed, without secrets.
  Optional<String> failure() {
    return Optional.ofNullable(failure.get());
  }

  void fail(String reason) {
    boolean _ = failure.compareAndSet(null, server.redactor().apply(reason));
  }

  /// Queues a message; returns false if the queue is full or the connection has failed.
  synchronized boolean send(String text) {
    int length = text.length();
    if (failure.get() != null || queuedChars.get() + length > options.maxQueuedChars()) {
      return false;
    }
    queuedChars.addAndGet(length);
    lastSend =
        failOnError(lastSend.thenCompose(webSocket -> webSocket.sendText(text, true)))
            .whenComplete((_, _) -> queuedChars.addAndGet(-length));
    return true;
  }

  boolean isQueueEmpty() {
    return queuedChars.get() == 0;
  }

  synchronized void ping() {
    if (lastPing.isDone()) {
      lastPing =
          failOnError(socket.thenCompose(webSocket -> webSocket.sendPing(ByteBuffer.allocate(0))));
    }
  }

  /// Closes the connection, also if it is established only later.
  void abort() {
    fail("closed");
    var _ = socket.thenAccept(WebSocket::abort);
  }

  private CompletableFuture<WebSocket> failOnError(CompletableFuture<WebSocket> operation) {
    return operation.whenComplete(
        (_, error) -> {
          if (error != null) {
            fail(describe(error));
          }
        });
  }

  private static String describe(Throwable error) {
    Throwable cause =
        error instanceof CompletionException && error.getCause() != null ? error.getCause() : error;
    if (cause instanceof WebSocketHandshakeException handshake) {
      int status = handshake.getResponse().statusCode();
      return switch (status) {
        case Connector.PROXY_AUTHENTICATION_REQUIRED -> Connector.PROXY_AUTHENTICATION_FAILED;
        case UNAUTHORIZED -> ReconnectingWebSocket.AUTHENTICATION_FAILED;
        default ->
            "WebSocket upgrade failed: HTTP "
                + status
                + ". Check the URL; a reverse proxy must pass the Upgrade header";
      };
    }
    if (cause instanceof ConnectException && cause.getMessage() == null) {
      return cause.getCause() instanceof UnresolvedAddressException
          ? "the host name does not resolve"
          : Ipv6Support.explain(cause).orElse("Connection refused");
    }
    return cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
  }

  /// Requests nothing, so that no message is delivered before [#startReading].
  @Override
  public void onOpen(WebSocket webSocket) {}

  @Override
  public @Nullable CompletionStage<?> onText(WebSocket webSocket, CharSequence data, boolean last) {
    fragments.append(data);
    isOversized |= fragments.length() > options.maxMessageChars();
    if (isOversized && fragments.length() > 2 * EXCERPT_CHARS) {
      fragments.replace(EXCERPT_CHARS, fragments.length() - EXCERPT_CHARS, "...");
    }
    if (last) {
      String text = fragments.toString();
      fragments = new StringBuilder(); // releases the capacity of a large message
      messages.deliver(this, text, isOversized);
      isOversized = false;
    } else if (isOversized) {
      webSocket.request(1); // not counted as received, so that an endless message times out
      return null;
    }
    return continueReading(webSocket);
  }

  @Override
  public @Nullable CompletionStage<?> onBinary(WebSocket webSocket, ByteBuffer data, boolean last) {
    fail("unexpected binary message");
    return null;
  }

  @Override
  public @Nullable CompletionStage<?> onPong(WebSocket webSocket, ByteBuffer message) {
    return continueReading(webSocket);
  }

  private @Nullable CompletionStage<?> continueReading(WebSocket webSocket) {
    hasReceived.set(true);
    webSocket.request(1);
    return null;
  }

  @Override
  public @Nullable CompletionStage<?> onClose(WebSocket webSocket, int status, String reason) {
    fail(
        status == ABNORMAL_CLOSURE
            ? "the connection was lost"
            : "the server closed the connection with status "
                + status
                + (reason.isEmpty() ? "" : ": " + reason));
    return null;
  }

  @Override
  public void onError(WebSocket webSocket, Throwable error) {
    fail(describe(error));
  }
}
