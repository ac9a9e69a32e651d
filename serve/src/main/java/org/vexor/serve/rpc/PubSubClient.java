package org.vexor.serve.rpc;

import com.fasterxml.jackson.databind.node.TextNode;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.vexor.base.MemoryBudget;
import org.vexor.runtime.health.Problem;
import org.vexor.serve.http.HttpLimits;
import org.vexor.serve.http.Refusals;
import org.vexor.serve.http.SocketClient;

/// A WebSocket client and its subscriptions. Not thread-safe.
final class PubSubClient {
  /// The limits apply separately to signature subscriptions and to all others, so that account
  /// subscriptions cannot prevent a confirmation.
  static final int MAX_SUBSCRIPTIONS = 1_000;

  static final int MAX_TOTAL_SUBSCRIPTIONS = MemoryBudget.RPC_SUBSCRIPTIONS.limit();

  /// In the total, a subscription counts once more for each multiple of this length of its topic.
  static final int TOPIC_CHARS = 512;

  /// The longest time that the close of an interrupted client waits for its signature
  /// subscriptions. A blockhash is valid for about a minute.
  static final Duration MAX_CLOSE_DELAY = Duration.ofSeconds(90);

  /// While a node drains, its load balancer has this long to notice, and a client that has just
  /// connected this long to subscribe. Solana Kit subscribes to slots before its signature.
  static final Duration DRAIN_DELAY = Duration.ofSeconds(1);

  static final String SHUTTING_DOWN = "the node is shutting down";
  static final String INTERRUPTED =
      "the subscriptions at the upstream RPC node were interrupted; notifications may have been missed";

  static final String EVICTED =
      "the node is at its limit of subscriptions, and this client has the most; unsubscribe from unused ones";

  /// What all clients share.
  static final class Shared {
    final Scheduler scheduler;
    final Refusals refusals;
    final Counts counts = new Counts();
    final Counts weights = new Counts();
    final Map<SocketClient, PubSubClient> clients = new HashMap<>();
    long lastSubscriptionId;
    long interruptedClients;

    Shared(Scheduler scheduler, Refusals refusals) {
      this.scheduler = scheduler;
      this.refusals = refusals;
    }
  }

  /// Numbers of subscriptions, including those that await their response.
  static final class Counts {
    int signatures;
    int others;

    private int of(Topic topic) {
      return topic.isSignature() ? signatures : others;
    }

    private void add(Topic topic, int delta) {
      if (topic.isSignature()) {
        signatures += delta;
      } else {
        others += delta;
      }
    }
  }

  private final SocketClient socket;
  private final Shared shared;
  private final Counts counts = new Counts();
  private final Counts weights = new Counts();
  private final Set<Subscription> subscriptions = new LinkedHashSet<>();
  private final Map<Long, Subscription> byId = new HashMap<>();
  private final Map<Object, Subscription> byKey = new HashMap<>();
  private final Set<PubSubReply> incompleteReplies = new HashSet<>();

  /// The hash codes of the topics whose latest request was refused.
  private final Set<Integer> refusedTopics = new HashSet<>();

  /// Present once the client is interrupted.
  private Optional<Runnable> cancelCloseTimer = Optional.empty();

  private String closeReason = INTERRUPTED;
  private boolean isDraining;
  private boolean isClosed;

  PubSubClient(SocketClient socket, Shared shared) {
    this.socket = socket;
    this.shared = shared;
  }

  /// Creates a subscription, which is then granted or refused; empty if a limit is reached.
  Optional<Subscription> open(Topic topic, PubSubReply.Call call) {
    if (counts.of(topic) >= MAX_SUBSCRIPTIONS) {
      shared.refusals.add(Refusals.Limit.SUBSCRIPTIONS);
      return Optional.empty();
    }
    if (shared.weights.of(topic) + weightOf(topic) > MAX_TOTAL_SUBSCRIPTIONS && !evictFor(topic)) {
      return Optional.empty();
    }
    var subscription = new Subscription(topic, call);
    subscriptions.add(subscription);
    socket.beginCall();
    counts.add(topic, 1);
    shared.counts.add(topic, 1);
    weights.add(topic, weightOf(topic));
    shared.weights.add(topic, weightOf(topic));
    return Optional.of(subscription);
  }

  /// Closes the client with the most subscriptions of the topic's kind, if it has more than twice
  /// as many as this one would have, and returns whether it did. Subscriptions other than
  /// signatures last, so an ordinary client has many, and is closed only if it has more than half
  /// of all.
  private boolean evictFor(Topic topic) {
    PubSubClient top =
        Collections.max(
            shared.clients.values(), Comparator.comparingInt(each -> each.weights.of(topic)));
    int most = top.weights.of(topic);
    boolean isEvicting =
        most > 2 * (weights.of(topic) + weightOf(topic))
            && (topic.isSignature() || 2 * most > shared.weights.of(topic));
    shared.refusals.degrade(
        Refusals.Limit.SUBSCRIPTIONS,
        new Problem(
            "WebSocket subscriptions are %s at the node's limit of %d; one client has %d"
                .formatted(
                    isEvicting ? "evicted" : "refused",
                    MAX_TOTAL_SUBSCRIPTIONS,
                    top.counts.of(topic)),
            "find the client that leaks subscriptions, or add a node"));
    if (isEvicting) {
      top.closeReason = EVICTED;
      top.closeAsInterrupted();
    }
    return isEvicting;
  }

  private static int weightOf(Topic topic) {
    return 1 + (topic.method().length() + topic.params().length()) / TOPIC_CHARS;
  }

  /// Whether the latest request for this topic was refused.
  boolean wasRefused(Topic topic) {
    return refusedTopics.contains(topic.hashCode());
  }

  Optional<Subscription> find(long id) {
    return Optional.ofNullable(byId.get(id));
  }

  /// Records the outcome of a call, and sends its reply if that is now complete.
  void respond(PubSubReply.Call call, RpcOutcome outcome) {
    PubSubReply reply = call.reply();
    reply.complete(call, outcome);
    if (reply.isComplete()) {
      incompleteReplies.remove(reply);
      reply.drain().forEach(socket::send);
      closeIfInterrupted();
    }
  }

  /// Counts a reply against the client's buffer limit until it is complete.
  void await(PubSubReply reply) {
    if (!reply.isComplete()) {
      incompleteReplies.add(reply);
      checkBufferLimit();
    }
  }

  private void checkBufferLimit() {
    long heldChars = incompleteReplies.stream().mapToLong(PubSubReply::heldChars).sum();
    if (heldChars > HttpLimits.DEFAULT.clientBufferBytes()) {
      shared.refusals.add(Refusals.Limit.CLIENT_BUFFER);
      close();
      socket.close();
    }
  }

  /// Disconnects the client, because it may have missed notifications. An SDK takes a second or
  /// more to reconnect, and reports a transaction as expired if its blockhash expires in that time.
  /// So the close waits until the signature subscriptions, which miss nothing, have been notified.
  void interrupt(String reason) {
    if (cancelCloseTimer.isEmpty()) {
      closeReason = reason;
      cancelCloseTimer =
          Optional.of(shared.scheduler.schedule(MAX_CLOSE_DELAY, this::closeAsInterrupted));
      closeIfInterrupted();
    }
  }

  void drain() {
    if (!isDraining) {
      isDraining = true;
      var _ = shared.scheduler.schedule(DRAIN_DELAY, () -> interrupt(SHUTTING_DOWN));
    }
  }

  private void closeIfInterrupted() {
    if (cancelCloseTimer.isPresent()
        && counts.signatures == 0
        && incompleteReplies.stream().noneMatch(PubSubReply::holdsNotifications)) {
      closeAsInterrupted();
    }
  }

  private void closeAsInterrupted() {
    if (!isClosed) {
      shared.interruptedClients++;
      close();
      socket.closeWithError(closeReason);
    }
  }

  boolean isClosed() {
    return isClosed;
  }

  /// Ends all subscriptions.
  void close() {
    isClosed = true;
    cancelCloseTimer.ifPresent(Runnable::run);
    incompleteReplies.clear();
    List.copyOf(subscriptions).forEach(Subscription::end);
  }

  /// A subscription of this client, from its request to its end. Once it has ended, its methods do
  /// nothing. As a listener, it passes on what the upstream node sends.
  final class Subscription implements UpstreamFeed.Listener {
    private final Topic topic;
    private final PubSubReply.Call call;
    private long id = -1;
    private @Nullable Object key;
    private Runnable release = () -> {};

    private Subscription(Topic topic, PubSubReply.Call call) {
      this.topic = topic;
      this.call = call;
    }

    Topic topic() {
      return topic;
    }

    boolean isOpen() {
      return subscriptions.contains(this);
    }

    /// Sets the task that runs when the subscription ends.
    void onEnd(Runnable task) {
      release = task;
    }

    /// Responds with the subscription's ID. If the client has a subscription with an equal key,
    /// this one ends and the response has that one's ID, as in Agave.
    @Override
    public void onGranted(Object newKey) {
      if (!isOpen()) {
        return;
      }
      refusedTopics.remove(topic.hashCode());
      Subscription existing = byKey.putIfAbsent(newKey, this);
      if (existing == null) {
        key = newKey;
        id = ++shared.lastSubscriptionId;
        byId.put(id, this);
      } else {
        end();
      }
      respond(call, RpcOutcome.of(existing == null ? id : existing.id));
    }

    @Override
    public void onRefused(RpcOutcome error) {
      if (isOpen()) {
        if (refusedTopics.size() == MAX_SUBSCRIPTIONS) {
          refusedTopics.clear();
        }
        refusedTopics.add(topic.hashCode());
        end();
        respond(call, error);
      }
    }

    @Override
    public void onNotification(Notification notification) {
      if (!isOpen()) {
        return;
      }
      String text =
          "{\"jsonrpc\":\"2.0\",\"method\":"
              + TextNode.valueOf(notification.method())
              + ",\"params\":{\"result\":"
              + notification.result()
              + ",\"subscription\":"
              + id
              + "}}";
      if (call.reply().isComplete()) {
        socket.send(text);
      } else {
        call.reply().hold(text);
        incompleteReplies.add(call.reply());
        checkBufferLimit();
      }
      if (notification.isFinal()) {
        end();
        closeIfInterrupted();
      }
    }

    @Override
    public void onInterrupted() {
      onCancelled(INTERRUPTED);
    }

    @Override
    public void onCancelled(String reason) {
      if (isOpen()) {
        if (topic.isSignature()) {
          closeAsInterrupted(); // nothing polls its status, so the client must subscribe again
        } else {
          interrupt(reason);
        }
      }
    }

    void end() {
      if (subscriptions.remove(this)) {
        socket.endCall();
        counts.add(topic, -1);
        shared.counts.add(topic, -1);
        weights.add(topic, -weightOf(topic));
        shared.weights.add(topic, -weightOf(topic));
        byId.remove(id);
        byKey.remove(key);
        release.run();
      }
    }
  }
}
