package org.vexor.serve.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Forwards the subscriptions of all clients over one WebSocket to the upstream RPC node.
///
/// Equal topics share one request. Agave also gives different topics one ID if their parsed
/// parameters are equal (rpc/src/rpc_subscription_tracker.rs), so an ID is unsubscribed only with
/// its last topic. Topics that still have listeners are requested again on each new connection.
///
/// Not thread-safe. Listeners may call back.
final class UpstreamFeed {
  static final Duration SUBSCRIBE_TIMEOUT = Duration.ofSeconds(10);

  /// Agave closes the connection on a longer message (rpc/src/rpc_pubsub_service.rs), which would
  /// interrupt all clients.
  static final int MAX_REQUEST_BYTES = 4_096;

  /// Beyond this number of unanswered requests, the oldest is forgotten. It exceeds the number of
  /// subscriptions that can exist.
  static final int MAX_PENDING_REQUESTS = 50_000;

  /// The connection is replaced after this many requests have timed out without any message.
  static final int MAX_SILENT_TIMEOUTS = 3;

  /// The topic of the [UpstreamProbe].
  static final Topic SLOTS = new Topic("slotSubscribe", "");

  /// From this number of topics, one subscription is reserved for [#SLOTS], so that clients at the
  /// provider's limit do not make the probe fail.
  static final int RESERVATION_THRESHOLD = 10;

  /// An account that does not exist, so that the reservation causes no billed notifications.
  private static final Topic RESERVATION =
      new Topic("accountSubscribe", "[\"Vexor11111111111111111111111111111111111111\"]");

  /// Receives either [#onGranted] or [#onRefused] once, and the other events after a grant.
  interface Listener {
    /// The keys of two subscriptions are equal if the upstream node considers them the same.
    void onGranted(Object key);

    void onRefused(RpcOutcome error);

    void onNotification(Notification notification);

    /// Notifications may have been missed, and may not resume.
    void onInterrupted();

    /// The proxy has ended the subscription, for a reason that the client should see.
    default void onCancelled(String reason) {
      onInterrupted();
    }

    /// Notifications have resumed after an interruption.
    default void onRenewed() {}
  }

  /// The listeners of one topic.
  private static final class Entry {
    final Topic topic;

    /// The listeners that await a response, each with the task that cancels its timeout.
    final Map<Listener, Runnable> waiting = new LinkedHashMap<>();

    final Set<Listener> granted = new LinkedHashSet<>();
    @Nullable Channel channel;

    /// The feed's message count when the topic was requested.
    long messagesAtRequest = -1;

    Entry(Topic topic) {
      this.topic = topic;
    }
  }

  /// A subscription at the upstream node, on the current connection.
  private static final class Channel {
    /// As JSON text, since some providers use strings.
    final String id;

    final Set<Entry> entries = new LinkedHashSet<>();

    Channel(String id) {
      this.id = id;
    }
  }

  private sealed interface Request {
    record Subscribe(Entry entry) implements Request {}

    record Unsubscribe(String channelId) implements Request {}
  }

  private final SubscriptionSource.Upstream upstream;
  private final Scheduler scheduler;
  private final Map<Topic, Entry> entries = new LinkedHashMap<>();
  private final Map<String, Channel> channels = new HashMap<>();
  private final SequencedMap<Long, Request> pendingRequests = new LinkedHashMap<>();

  /// The ID of the latest unanswered unsubscribe request, by channel ID.
  private final Map<String, Long> pendingUnsubscribes = new HashMap<>();

  private long lastRequestId;
  private long messageCount;
  private long notificationCount;
  private boolean isOpen;

  /// The number of timeouts since the connection opened or last delivered a message.
  private int silentTimeouts;

  /// Why no URL works; empty while connected, at start and during a failover.
  private Optional<String> outage = Optional.empty();

  UpstreamFeed(SubscriptionSource.Upstream upstream, Scheduler scheduler) {
    this.upstream = upstream;
    this.scheduler = scheduler;
  }

  /// Whether a connection is open or can be expected shortly.
  boolean isAvailable() {
    return outage.isEmpty();
  }

  boolean isResponsive() {
    return upstream.isResponsive();
  }

  /// The number of subscriptions at the upstream node.
  int channelCount() {
    return channels.size();
  }

  long notificationCount() {
    return notificationCount;
  }

  /// Adds a listener, which may be called before this method returns.
  void subscribe(Topic topic, Listener listener) {
    if (outage.isPresent()) {
      listener.onRefused(unavailable(outage.get()));
      return;
    }
    if (topic.equals(SLOTS)) {
      unsubscribe(RESERVATION, listener);
    } else if (!entries.containsKey(topic)) {
      reserve();
    }
    boolean isNew = !entries.containsKey(topic);
    Entry entry = entries.computeIfAbsent(topic, Entry::new);
    if (entry.channel != null) {
      entry.granted.add(listener);
      listener.onGranted(entry.channel);
      return;
    }
    entry.waiting.put(
        listener, scheduler.schedule(SUBSCRIBE_TIMEOUT, () -> timeOut(entry, listener)));
    if (isNew && isOpen) {
      request(entry);
    }
  }

  private void reserve() {
    if (entries.size() >= RESERVATION_THRESHOLD
        && !entries.containsKey(SLOTS)
        && !entries.containsKey(RESERVATION)) {
      Entry entry = entries.computeIfAbsent(RESERVATION, Entry::new);
      if (isOpen) {
        request(entry);
      }
    }
  }

  private void timeOut(Entry entry, Listener listener) {
    if (entry.waiting.containsKey(listener)) {
      unsubscribe(entry.topic, listener);
      listener.onRefused(unavailable("no response in " + SUBSCRIBE_TIMEOUT.toSeconds() + " s"));
      boolean wasSilent = entry.messagesAtRequest == messageCount;
      entry.messagesAtRequest = -1; // each request counts once
      if (isOpen && wasSilent && ++silentTimeouts >= MAX_SILENT_TIMEOUTS) {
        upstream.disconnect("it responds to pings, but not to requests");
      }
    }
  }

  private static RpcOutcome unavailable(String reason) {
    return RpcOutcome.error(
        RpcOutcome.INTERNAL_ERROR, "cannot subscribe at the upstream RPC node: " + reason);
  }

  static RpcOutcome tooLong() {
    return RpcOutcome.error(
        RpcOutcome.INVALID_REQUEST,
        "the subscription request exceeds the limit of " + MAX_REQUEST_BYTES + " bytes");
  }

  /// Removes a listener, if it is present.
  void unsubscribe(Topic topic, Listener listener) {
    Entry entry = entries.get(topic);
    if (entry == null) {
      return;
    }
    Optional.ofNullable(entry.waiting.remove(listener)).ifPresent(Runnable::run);
    entry.granted.remove(listener);
    if (entry.waiting.isEmpty() && entry.granted.isEmpty()) {
      entries.remove(topic);
      Channel channel = entry.channel;
      if (channel != null) {
        channel.entries.remove(entry);
        releaseIfUnused(channel, topic);
      }
      if (topic.equals(SLOTS)) {
        reserve(); // at once, since another node may share the limit
      }
    }
  }

  private void releaseIfUnused(Channel channel, Topic topic) {
    if (channel.entries.isEmpty()) {
      channels.remove(channel.id);
      if (send(
          nextRequest(topic.unsubscribeMethod(), "[" + channel.id + "]"),
          new Request.Unsubscribe(channel.id))) {
        pendingUnsubscribes.put(channel.id, lastRequestId);
      } else {
        upstream.disconnect("the send queue is full");
      }
    }
  }

  private void request(Entry entry) {
    entry.messagesAtRequest = messageCount;
    String text = nextRequest(entry.topic.method(), entry.topic.params());
    if (text.getBytes(StandardCharsets.UTF_8).length > MAX_REQUEST_BYTES) {
      refuse(entry, tooLong());
    } else if (!send(text, new Request.Subscribe(entry))) {
      refuse(entry, unavailable("the connection has failed or its send queue is full"));
    }
  }

  private String nextRequest(String method, String params) {
    lastRequestId++;
    return "{\"jsonrpc\":\"2.0\",\"id\":"
        + lastRequestId
        + ",\"method\":"
        + TextNode.valueOf(method)
        + (params.isEmpty() ? "" : ",\"params\":" + params)
        + "}";
  }

  private boolean send(String text, Request request) {
    if (!upstream.send(text)) {
      return false;
    }
    if (pendingRequests.size() == MAX_PENDING_REQUESTS) {
      forget(pendingRequests.firstEntry().getKey());
    }
    pendingRequests.put(lastRequestId, request);
    return true;
  }

  private @Nullable Request forget(long requestId) {
    Request request = pendingRequests.remove(requestId);
    if (request instanceof Request.Unsubscribe(String channelId)) {
      pendingUnsubscribes.remove(channelId, requestId);
    }
    return request;
  }

  /// Removes a topic. If this was a renewal, its granted listeners were interrupted before.
  private void refuse(Entry entry, RpcOutcome error) {
    entries.remove(entry.topic, entry);
    takeWaiting(entry).forEach(listener -> listener.onRefused(error));
  }

  private static List<Listener> takeWaiting(Entry entry) {
    List<Listener> listeners = List.copyOf(entry.waiting.keySet());
    entry.waiting.values().forEach(Runnable::run);
    entry.waiting.clear();
    return listeners;
  }

  void onOpen() {
    isOpen = true;
    silentTimeouts = 0;
    outage = Optional.empty();
    List.copyOf(entries.values()).forEach(this::request);
  }

  /// @param isFailingOver whether the waiting listeners should wait for the next connection
  void onClose(String reason, boolean isFailingOver) {
    List<Listener> interrupted = new ArrayList<>();
    List.copyOf(channels.values()).forEach(channel -> interrupted.addAll(detach(channel)));
    pendingRequests.clear();
    pendingUnsubscribes.clear();
    isOpen = false;
    if (!isFailingOver) {
      outage = Optional.of(reason);
      for (Entry entry : List.copyOf(entries.values())) {
        if (entry.granted.isEmpty()) {
          entries.remove(entry.topic);
        }
        takeWaiting(entry).forEach(listener -> listener.onRefused(unavailable(reason)));
      }
    }
    interrupted.forEach(Listener::onInterrupted);
  }

  /// Forgets a channel that no longer exists at the upstream node, and returns its listeners.
  private List<Listener> detach(Channel channel) {
    channels.remove(channel.id);
    channel.entries.forEach(entry -> entry.channel = null);
    return listenersOf(channel);
  }

  private static List<Listener> listenersOf(Channel channel) {
    return channel.entries.stream().flatMap(entry -> entry.granted.stream()).toList();
  }

  void onMessage(JsonNode message) {
    messageCount++;
    silentTimeouts = 0;
    if (message.has("method")) {
      onNotification(message.path("method").asText(), message.path("params"));
      return;
    }
    long requestId = message.path("id").asLong();
    if (forget(requestId) instanceof Request.Subscribe(Entry entry)) {
      JsonNode result = message.path("result");
      if (result.isIntegralNumber() || result.isTextual()) {
        onSubscribed(entry, requestId, result.toString());
      } else {
        refuse(entry, upstreamError(message.path("error")));
      }
    }
  }

  private RpcOutcome upstreamError(JsonNode error) {
    if (!error.path("code").isInt()) {
      return unavailable("the response has neither a subscription ID nor an error");
    }
    return new RpcOutcome.Failure(
        error.path("code").intValue(),
        upstream.redact(error.path("message").asText()),
        Optional.ofNullable(error.get("data"))
            .flatMap(data -> ErrorJson.read(upstream.redact(data.toString()))));
  }

  private void onSubscribed(Entry entry, long requestId, String channelId) {
    boolean isWanted = entry.equals(entries.get(entry.topic));
    if (pendingUnsubscribes.getOrDefault(channelId, 0L) > requestId) {
      // An equivalent topic has ended since this request was sent, and takes the ID with it.
      if (isWanted) {
        request(entry);
      }
      return;
    }
    Channel channel = channels.computeIfAbsent(channelId, Channel::new);
    if (!isWanted) {
      releaseIfUnused(channel, entry.topic);
      return;
    }
    entry.channel = channel;
    channel.entries.add(entry);
    List.copyOf(entry.granted).forEach(Listener::onRenewed);
    List<Listener> listeners = takeWaiting(entry);
    entry.granted.addAll(listeners);
    listeners.forEach(listener -> listener.onGranted(channel));
  }

  private void onNotification(String method, JsonNode params) {
    Channel channel = channels.get(params.path("subscription").toString());
    if (channel == null) {
      return; // sent before the upstream node received the unsubscribe request
    }
    if (!params.has("result")) { // some providers end a subscription with an `error`
      end(channel).forEach(Listener::onInterrupted);
      return;
    }
    notificationCount++;
    var notification = Notification.of(method, params.path("result"));
    List<Listener> listeners = notification.isFinal() ? end(channel) : listenersOf(channel);
    listeners.forEach(listener -> listener.onNotification(notification));
  }

  /// Ends a subscription at the upstream node and for all its listeners, if it still exists.
  void cancel(String channelId, String reason) {
    Channel channel = channels.get(channelId);
    if (channel != null) {
      Topic topic = channel.entries.iterator().next().topic;
      List<Listener> listeners = end(channel);
      channel.entries.clear();
      releaseIfUnused(channel, topic);
      listeners.forEach(listener -> listener.onCancelled(reason));
    }
  }

  /// Removes a channel and its topics, and returns its listeners.
  private List<Listener> end(Channel channel) {
    channel.entries.forEach(entry -> entries.remove(entry.topic));
    return detach(channel);
  }
}
