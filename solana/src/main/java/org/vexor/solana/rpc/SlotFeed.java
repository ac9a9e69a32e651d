package org.vexor.solana.rpc;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.vexor.base.ExponentialBackoff;
import org.vexor.base.net.Connector;

/// A `slotSubscribe` WebSocket subscription that reconnects with backoff when it fails or goes
/// silent. Thread-safe. Slots are delivered on the HTTP client's threads.
public final class SlotFeed implements AutoCloseable {
  private static final String SUBSCRIBE =
      "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"slotSubscribe\"}";
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

  /// Far longer than a slot (0.4 s), even with a few skipped leader windows.
  private static final long IDLE_TIMEOUT_NS = 10_000_000_000L;

  private static final long INITIAL_BACKOFF_NS = 1_000_000_000L;
  private static final long MAX_BACKOFF_NS = 30_000_000_000L;

  /// A notification is about 150 bytes.
  private static final int MAX_MESSAGE_LENGTH = 16 * 1024;

  private final URI url;
  private final LongConsumer slots;
  private final HttpClient http;
  private final JsonMapper mapper = new JsonMapper();
  private final AtomicLong heard = new AtomicLong();
  private long backoffNs = INITIAL_BACKOFF_NS;
  private long nextAttemptNs;
  private long lastNotificationNs;
  private long previousCount;
  private boolean started;
  private boolean closed;
  private @Nullable CompletableFuture<WebSocket> connecting;
  private @Nullable WebSocket open;
  private volatile Optional<String> trouble = Optional.empty();
  private volatile boolean ended;

  /// Creates a feed, which connects in the first [#doWork].
  ///
  /// @param url a `ws` or `wss` URL
  /// @param slots receives each slot on the HTTP client's threads; must not block
  public SlotFeed(URI url, LongConsumer slots) {
    String scheme = url.getScheme();
    if (scheme == null || !(scheme.equals("ws") || scheme.equals("wss"))) {
      throw new IllegalArgumentException(
          "WebSocket URL " + RpcUrl.shown(url) + " must use ws or wss");
    }
    this.url = url;
    http = Connector.SYSTEM.httpClient(scheme.equals("wss"), CONNECT_TIMEOUT);
    this.slots = slots;
  }

  /// Returns the default WebSocket URL for a JSON-RPC URL; see [RpcUrl#webSocket].
  public static URI besides(URI rpc) {
    return RpcUrl.of(rpc).webSocket();
  }

  /// Connects if necessary and checks liveness. Never blocks.
  ///
  /// @return the number of state changes
  public synchronized int doWork(long nowNs) {
    if (closed) {
      return 0;
    }
    if (!started) {
      started = true;
      nextAttemptNs = nowNs;
    }
    if (connecting != null) {
      return connecting.isDone() ? connected(connecting, nowNs) : 0;
    }
    if (open == null) {
      if (nowNs - nextAttemptNs < 0) {
        return 0;
      }
      ended = false;
      connecting = WebSockets.open(http, url, CONNECT_TIMEOUT, Optional.empty(), new Listener());
      return 1;
    }
    long now = heard.get();
    if (now != previousCount) {
      previousCount = now;
      lastNotificationNs = nowNs;
      backoffNs = INITIAL_BACKOFF_NS;
      trouble = Optional.empty();
    }
    if (ended || nowNs - lastNotificationNs > IDLE_TIMEOUT_NS) {
      open.abort();
      open = null;
      scheduleReconnect(ended ? "the connection closed" : "no notification for 10 s", nowNs);
      return 1;
    }
    return 0;
  }

  private int connected(CompletableFuture<WebSocket> done, long nowNs) {
    connecting = null;
    if (done.isCompletedExceptionally()) {
      Throwable reason = done.exceptionNow();
      scheduleReconnect(
          reason.getMessage() == null ? reason.getClass().getSimpleName() : reason.getMessage(),
          nowNs);
      return 1;
    }
    WebSocket socket = done.join();
    open = socket;
    lastNotificationNs = nowNs;
    // A failed send closes the connection, which the listener reports.
    CompletableFuture<WebSocket> _ = socket.sendText(SUBSCRIBE, true);
    return 1;
  }

  private void scheduleReconnect(String reason, long nowNs) {
    trouble = Optional.of(RpcUrl.shown(url) + ": " + reason);
    nextAttemptNs = nowNs + backoffNs;
    backoffNs = ExponentialBackoff.next(backoffNs, MAX_BACKOFF_NS);
  }

  /// Returns the number of slot notifications received.
  public long heard() {
    return heard.get();
  }

  /// Returns the reason for the latest disconnect, until notifications resume.
  public Optional<String> trouble() {
    return trouble;
  }

  /// Closes the connection.
  @Override
  public synchronized void close() {
    closed = true;
    if (open != null) {
      open.abort();
    }
    if (connecting != null) {
      connecting.cancel(true);
    }
    http.shutdownNow();
  }

  private void message(String text) {
    try {
      JsonNode slot = mapper.readTree(text).path("params").path("result").path("slot");
      if (slot.isIntegralNumber() && slot.longValue() >= 0) {
        heard.getAndIncrement();
        slots.accept(slot.longValue());
      }
    } catch (JacksonException e) {
      ended = true; // not a Solana node
    }
  }

  private final class Listener implements WebSocket.Listener {
    private final StringBuilder parts = new StringBuilder();

    @Override
    public @Nullable CompletionStage<?> onText(WebSocket socket, CharSequence data, boolean last) {
      if (parts.length() + data.length() > MAX_MESSAGE_LENGTH) {
        ended = true;
        return null; // requests no further messages
      }
      parts.append(data);
      if (last) {
        message(parts.toString());
        parts.setLength(0);
      }
      socket.request(1);
      return null;
    }

    @Override
    public @Nullable CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
      ended = true;
      return null;
    }

    @Override
    public void onError(WebSocket socket, Throwable error) {
      ended = true;
    }
  }
}
