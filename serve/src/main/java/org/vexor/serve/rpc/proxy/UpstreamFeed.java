package org.vexor.serve.rpc.proxy;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.vexor.base.ExponentialBackoff;
import org.vexor.base.net.Connector;
import org.vexor.serve.rpc.proxy.UpstreamSubscription.Subscriber;
import org.vexor.serve.rpc.proxy.UpstreamSubscription.Topic;
import org.vexor.solana.rpc.RpcException;
import org.vexor.solana.rpc.RpcUrl;
import org.vexor.solana.rpc.WebSockets;

/// Relays client subscriptions to the upstream RPC node over one WebSocket. Subscriptions with the
/// same method and parameters share one upstream subscription. After a disconnection the feed
/// reconnects and resubscribes; clients miss the notifications in between. A refused resubscription
/// is retried with exponential backoff, and fails after [#MAX_REFUSALS] attempts. Thread-safe;
/// listeners run on the WebSocket's thread.
final class UpstreamFeed implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(UpstreamFeed.class.getName());
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
  private static final long SUBSCRIBE_TIMEOUT_SECONDS = 10;
  private static final long MIN_BACKOFF_MS = 500;
  private static final long MAX_BACKOFF_MS = 30_000;

  /// The number of consecutive refused resubscriptions after which a subscription fails. With
  /// backoff, these attempts span about 15 s.
  private static final int MAX_REFUSALS = 6;

  /// The ping interval. Pings are needed because RPC nodes close idle connections.
  private static final long PING_INTERVAL_SECONDS = 20;

  /// The maximum length of a received message. A message must be able to hold an account, which has
  /// up to 10 MiB of data and grows by a third in base64.
  private static final int MAX_MESSAGE_CHARS = 32 << 20;

  private final RpcUrl url;
  private final int maxRefusals;
  private final HttpClient http;
  private final JsonMapper mapper = new JsonMapper();
  private final Map<Topic, UpstreamSubscription> byTopic = new HashMap<>();
  private final Map<Long, UpstreamSubscription> pendingByRequestId = new HashMap<>();
  private final Map<Long, UpstreamSubscription> byUpstreamId = new HashMap<>();

  /// Completes when all earlier messages are sent; the JDK's WebSocket allows one send at a time.
  private CompletableFuture<WebSocket> lastSend = new CompletableFuture<>();

  private @Nullable WebSocket connection;
  private boolean isConnecting;
  private boolean isClosed;
  private boolean hasLoggedRefusal;
  private long lastRequestId;
  private long backoffMs = MIN_BACKOFF_MS;

  /// Creates a feed, which connects when the first subscription is made.
  UpstreamFeed(RpcUrl url) {
    this(url, MAX_REFUSALS);
  }

  UpstreamFeed(RpcUrl url, int maxRefusals) {
    this.url = url;
    this.maxRefusals = maxRefusals;
    http = Connector.SYSTEM.httpClient(url.webSocket().getScheme().equals("wss"), CONNECT_TIMEOUT);
  }

  /// Subscribes, and waits for the upstream node's confirmation.
  ///
  /// @param listener receives the `method` and `result` of each notification
  /// @param onFailure receives the reason if the node repeatedly refuses to renew the subscription
  /// @return a task that cancels the subscription
  /// @throws RpcException if the node refuses the subscription or does not respond
  Runnable subscribe(
      String method,
      JsonNode parameters,
      BiConsumer<String, JsonNode> listener,
      Consumer<String> onFailure)
      throws RpcException {
    var topic = new Topic(method, parameters.toString());
    var subscriber = new Subscriber(listener, onFailure);
    UpstreamSubscription subscription;
    synchronized (this) {
      boolean isNew = !byTopic.containsKey(topic);
      subscription = byTopic.computeIfAbsent(topic, UpstreamSubscription::new);
      subscription.listeners.add(subscriber);
      if (isNew) {
        requestSubscription(subscription);
      }
    }
    UpstreamSubscription target = subscription;
    Runnable unsubscribe = () -> removeListener(target, subscriber);
    try {
      subscription.confirmed.get(SUBSCRIBE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
      return unsubscribe;
    } catch (ExecutionException e) {
      unsubscribe.run();
      throw e.getCause() instanceof RpcException rpcError
          ? rpcError
          : new RpcException("the upstream RPC node closed the subscription", e);
    } catch (TimeoutException e) {
      unsubscribe.run();
      throw new RpcException("the WebSocket subscription to the upstream RPC node timed out", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      unsubscribe.run();
      throw new RpcException("interrupted", e);
    }
  }

  /// Removes a listener, and cancels the upstream subscription if that was its last listener.
  private synchronized void removeListener(UpstreamSubscription subscription, Subscriber listener) {
    subscription.listeners.remove(listener);
    if (!subscription.listeners.isEmpty() || !byTopic.remove(subscription.topic, subscription)) {
      return;
    }
    unsubscribe(subscription);
  }

  /// Cancels a subscription at the upstream node. Does nothing if the node has not confirmed the
  /// subscription.
  private void unsubscribe(UpstreamSubscription subscription) {
    if (subscription.upstreamId >= 0) {
      byUpstreamId.remove(subscription.upstreamId);
      String method = subscription.topic.method().replaceFirst("Subscribe$", "Unsubscribe");
      ObjectNode request = newRequest(method);
      request.putArray("params").add(subscription.upstreamId);
      send(request);
    }
  }

  private ObjectNode newRequest(String method) {
    lastRequestId++;
    return JsonNodeFactory.instance
        .objectNode()
        .put("jsonrpc", "2.0")
        .put("id", lastRequestId)
        .put("method", method);
  }

  private void requestSubscription(UpstreamSubscription subscription) {
    // If there is no connection, open one. All subscriptions are requested when it is established.
    if (connection == null) {
      connect();
      return;
    }
    ObjectNode request = newRequest(subscription.topic.method());
    try {
      request.set("params", mapper.readTree(subscription.topic.parameters()));
    } catch (JacksonException e) {
      throw new IllegalStateException("cannot parse generated JSON", e);
    }
    pendingByRequestId.put(lastRequestId, subscription);
    send(request);
  }

  private void send(ObjectNode request) {
    WebSocket socket = connection;
    if (socket != null) {
      String text = request.toString();
      // A failed send needs no handling here: it closes the connection, and Listener then
      // reconnects.
      lastSend = lastSend.exceptionally(_ -> socket).thenCompose(_ -> socket.sendText(text, true));
    }
  }

  private void connect() {
    if (isConnecting || isClosed) {
      return;
    }
    isConnecting = true;
    var _ =
        WebSockets.open(http, url.webSocket(), CONNECT_TIMEOUT, url.authorization(), new Listener())
            .whenComplete(this::onConnectAttemptDone);
  }

  private synchronized void onConnectAttemptDone(
      @Nullable WebSocket socket, @Nullable Throwable failure) {
    isConnecting = false;
    if (socket == null || isClosed) {
      scheduleReconnect();
      return;
    }
    connection = socket;
    hasLoggedRefusal = false;
    lastSend = CompletableFuture.completedFuture(socket);
    backoffMs = MIN_BACKOFF_MS;
    List.copyOf(byTopic.values()).forEach(this::requestSubscription);
    schedule(TimeUnit.SECONDS.toMillis(PING_INTERVAL_SECONDS), () -> ping(socket));
  }

  @SuppressWarnings("ReferenceEquality") // compares connections by identity
  private synchronized void onDisconnect(WebSocket socket) {
    if (connection == socket) {
      socket.abort();
      connection = null;
      pendingByRequestId.clear();
      byUpstreamId.clear();
      byTopic.values().forEach(subscription -> subscription.upstreamId = -1);
      scheduleReconnect();
    }
  }

  private void scheduleReconnect() {
    if (!isClosed && !byTopic.isEmpty()) {
      isConnecting = true;
      schedule(
          backoffMs,
          () -> {
            synchronized (this) {
              isConnecting = false;
              connect();
            }
          });
      backoffMs = ExponentialBackoff.next(backoffMs, MAX_BACKOFF_MS);
    }
  }

  @SuppressWarnings("ReferenceEquality") // compares connections by identity
  private synchronized void ping(WebSocket socket) {
    if (connection == socket) {
      lastSend =
          lastSend
              .exceptionally(_ -> socket)
              .thenCompose(_ -> socket.sendPing(ByteBuffer.allocate(0)));
      schedule(TimeUnit.SECONDS.toMillis(PING_INTERVAL_SECONDS), () -> ping(socket));
    }
  }

  private static void schedule(long delayMs, Runnable task) {
    CompletableFuture.delayedExecutor(delayMs, TimeUnit.MILLISECONDS).execute(task);
  }

  private void onMessage(String text) throws JacksonException {
    JsonNode message = mapper.readTree(text);
    if (message.has("method")) {
      JsonNode parameters = message.path("params");
      Optional<UpstreamSubscription> target =
          byUpstreamId(parameters.path("subscription").asLong(-1));
      target.ifPresent(
          subscription ->
              subscription.listeners.forEach(
                  listener ->
                      listener
                          .onNotification()
                          .accept(message.path("method").asText(), parameters.path("result"))));
    } else {
      onResponse(message);
    }
  }

  private synchronized Optional<UpstreamSubscription> byUpstreamId(long upstreamId) {
    return Optional.ofNullable(byUpstreamId.get(upstreamId));
  }

  private synchronized void onResponse(JsonNode message) {
    UpstreamSubscription subscription = pendingByRequestId.remove(message.path("id").asLong(-1));
    if (subscription == null) {
      return; // for example the response to an unsubscribe request
    }
    JsonNode error = message.path("error");
    if (!message.path("result").canConvertToLong() || error.isObject()) {
      RpcException refusal = RpcException.of(url.toString(), error);
      if (!subscription.confirmed.isDone()) {
        byTopic.remove(subscription.topic, subscription);
        subscription.confirmed.completeExceptionally(refusal);
      } else if (++subscription.refusals < maxRefusals) {
        scheduleResubscription(subscription, refusal);
      } else {
        fail(subscription);
      }
      return;
    }
    subscription.refusals = 0;
    subscription.retryDelayMs = MIN_BACKOFF_MS;
    subscription.upstreamId = message.path("result").longValue();
    byUpstreamId.put(subscription.upstreamId, subscription);
    subscription.confirmed.complete(null);
    // The last listener may have been removed, or may have timed out, before this confirmation.
    if (subscription.listeners.isEmpty()) {
      unsubscribe(subscription);
    }
  }

  /// Removes a subscription that cannot be renewed, and reports the failure to its clients.
  private void fail(UpstreamSubscription subscription) {
    byTopic.remove(subscription.topic, subscription);
    subscription.listeners.forEach(
        listener ->
            listener.onFailure().accept("the upstream RPC node refused to renew a subscription"));
  }

  /// Retries a refused resubscription, because its clients still hold valid subscription IDs. Logs
  /// only the first refusal on each connection.
  private void scheduleResubscription(UpstreamSubscription subscription, RpcException refusal) {
    if (!hasLoggedRefusal) {
      hasLoggedRefusal = true;
      LOG.log(
          System.Logger.Level.WARNING,
          "the upstream RPC node refused {0} after a reconnection: {1}; clients miss notifications until a retry succeeds, and are disconnected after {2} refusals",
          subscription.topic.method(),
          refusal.said(),
          maxRefusals);
    }
    WebSocket socket = connection;
    schedule(subscription.retryDelayMs, () -> resubscribe(subscription, socket));
    subscription.retryDelayMs = ExponentialBackoff.next(subscription.retryDelayMs, MAX_BACKOFF_MS);
  }

  /// Requests a subscription again, unless it was cancelled or `socket` is no longer the current
  /// connection. A new connection requests all subscriptions itself.
  @SuppressWarnings("ReferenceEquality") // compares connections by identity
  private synchronized void resubscribe(
      UpstreamSubscription subscription, @Nullable WebSocket socket) {
    if (connection == socket && subscription.equals(byTopic.get(subscription.topic))) {
      requestSubscription(subscription);
    }
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    if (connection != null) {
      connection.abort();
      connection = null;
    }
    http.shutdownNow();
  }

  private final class Listener implements WebSocket.Listener {
    private final StringBuilder fragments = new StringBuilder();

    @Override
    public @Nullable CompletionStage<?> onText(WebSocket socket, CharSequence data, boolean last) {
      if (fragments.length() + data.length() > MAX_MESSAGE_CHARS) {
        onDisconnect(socket);
        return null;
      }
      fragments.append(data);
      if (last) {
        String text = fragments.toString();
        fragments.setLength(0);
        try {
          onMessage(text);
        } catch (JacksonException e) {
          onDisconnect(socket); // the message is not valid JSON
          return null;
        }
      }
      socket.request(1);
      return null;
    }

    @Override
    public @Nullable CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
      onDisconnect(socket);
      return null;
    }

    @Override
    public void onError(WebSocket socket, Throwable error) {
      onDisconnect(socket);
    }
  }
}
