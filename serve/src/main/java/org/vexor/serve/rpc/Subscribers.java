package org.vexor.serve.rpc;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.vexor.base.MemoryBudget;
import org.vexor.serve.http.Refusals;
import org.vexor.serve.http.SocketClient;
import org.vexor.serve.rpc.PubSubClient.Subscription;
import org.vexor.serve.rpc.SubscriptionParams.SignatureParams;
import org.vexor.solana.Signature;

/// The WebSocket clients and their subscriptions. Signature subscriptions are served by
/// [SignatureSubscriptions], and all others are forwarded by the [UpstreamFeed]. A source without
/// an upstream node also has slot subscriptions.
///
/// Thread-safe: this object's lock guards all subscription state, and nothing blocks under it.
public final class Subscribers {
  /// The delay before a request is executed that was refused the last time. web3.js repeats a
  /// refused request at once and without limit.
  static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  /// The unsubscribe methods that every Agave node has. Each ends a subscription of any kind.
  private static final Set<String> UNSUBSCRIBE_METHODS =
      Set.of(
          "accountUnsubscribe",
          "logsUnsubscribe",
          "programUnsubscribe",
          "rootUnsubscribe",
          "signatureUnsubscribe",
          "slotUnsubscribe",
          "slotsUpdatesUnsubscribe",
          "voteUnsubscribe");

  /// The ID in a notification, as JSON text. It precedes or follows the result.
  private static final Pattern SUBSCRIPTION_ID =
      Pattern.compile("\"subscription\"\\s*:\\s*(\\d+|\"[^\"]*\")\\s*[,}]");

  static final String OVERSIZED =
      "a notification exceeds the node's limit of %d MiB; subscribe to less data, or raise the node's -Xmx"
          .formatted(MemoryBudget.RPC_UPSTREAM_MESSAGE.limit());

  private static final RpcOutcome METHOD_NOT_FOUND =
      RpcOutcome.error(RpcOutcome.METHOD_NOT_FOUND, "Method not found");
  private static final JsonMapper MAPPER = new JsonMapper();

  private final SubscriptionSource source;
  private final PubSubClient.Shared shared;
  private final Optional<UpstreamFeed> feed;
  private final Optional<UpstreamProbe> probe;
  private final SignatureSubscriptions signatures;
  private final SignaturePoller poller;
  private final Set<Subscription> slotSubscriptions = new LinkedHashSet<>();
  private long newestSlot = -1;

  /// A snapshot for monitoring.
  ///
  /// @param upstreamSubscriptions the subscriptions at the upstream node, after merging
  /// @param interruptedClients the clients that were disconnected because they may have missed
  ///   notifications
  /// @param pollFailure why the latest poll of signature statuses failed
  public record Status(
      int subscriptions,
      int upstreamSubscriptions,
      long interruptedClients,
      Optional<String> pollFailure) {}

  Subscribers(SubscriptionSource source, Scheduler scheduler, Refusals refusals) {
    this.source = source;
    Scheduler locking = (delay, task) -> scheduler.schedule(delay, () -> runLocked(task));
    shared = new PubSubClient.Shared(locking, refusals);
    feed = source.upstream().map(upstream -> new UpstreamFeed(upstream, locking));
    probe = source.upstream().map(upstream -> new UpstreamProbe(feed.orElseThrow(), upstream));
    signatures = new SignatureSubscriptions(feed);
    poller = new SignaturePoller(source, signatures, this, locking);
  }

  private synchronized void runLocked(Runnable task) {
    task.run();
  }

  synchronized void add(SocketClient socket) {
    shared.clients.put(socket, new PubSubClient(socket, shared));
  }

  synchronized void remove(SocketClient socket) {
    Optional.ofNullable(shared.clients.remove(socket)).ifPresent(PubSubClient::close);
  }

  /// Starts the subscribe and unsubscribe calls of one message, and responds when all have ended.
  ///
  /// @param otherResponses the comma-separated responses to the other calls of a batch
  synchronized void execute(
      SocketClient socket,
      List<JsonNode> requests,
      boolean isBatch,
      Optional<String> otherResponses) {
    PubSubClient client = shared.clients.get(socket);
    if (client == null) {
      return;
    }
    var reply = new PubSubReply(requests.size(), isBatch, otherResponses);
    for (int i = 0; i < requests.size() && !client.isClosed(); i++) {
      var call = new PubSubReply.Call(reply, i, requests.get(i).path("id"));
      execute(client, requests.get(i), call).ifPresent(outcome -> client.respond(call, outcome));
    }
    client.await(reply);
  }

  /// Returns the outcome of a call, or empty if a [Subscription] responds to it.
  private Optional<RpcOutcome> execute(
      PubSubClient client, JsonNode request, PubSubReply.Call call) {
    String method = request.path("method").asText();
    JsonNode params = request.path("params");
    String text = request.toString();
    // An unpaired surrogate cannot be sent, and would fail the upstream connection.
    if ((params.isValueNode() && !params.isNull())
        || !StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
      return Optional.of(RpcOutcome.error(RpcOutcome.INVALID_REQUEST, "Invalid request"));
    }
    if (text.getBytes(StandardCharsets.UTF_8).length > UpstreamFeed.MAX_REQUEST_BYTES) {
      shared.refusals.add(Refusals.Limit.MESSAGE_SIZE);
      return Optional.of(UpstreamFeed.tooLong());
    }
    if (method.endsWith("Unsubscribe")) {
      return Optional.of(unsubscribe(client, method, params));
    }
    var topic = new Topic(method, params.toString());
    Optional<Subscription> opened = client.open(topic, call);
    if (opened.isEmpty()) {
      return Optional.of(
          RpcOutcome.error(
              RpcOutcome.INTERNAL_ERROR,
              "too many subscriptions: the limit is %d per client and %d in total"
                  .formatted(
                      PubSubClient.MAX_SUBSCRIPTIONS, PubSubClient.MAX_TOTAL_SUBSCRIPTIONS)));
    }
    Subscription subscription = opened.get();
    if (client.wasRefused(topic)) {
      subscription.onEnd(shared.scheduler.schedule(RETRY_DELAY, () -> subscribe(subscription)));
    } else {
      subscribe(subscription);
    }
    return Optional.empty();
  }

  private static RpcOutcome unsubscribe(PubSubClient client, String method, JsonNode params) {
    RpcOutcome error;
    try {
      Optional<Subscription> subscription = client.find(SubscriptionParams.subscriptionId(params));
      if (subscription.isPresent()
          && (UNSUBSCRIBE_METHODS.contains(method)
              || subscription.get().topic().unsubscribeMethod().equals(method))) {
        subscription.get().end();
        return RpcOutcome.of(true);
      }
      error = RpcOutcome.error(RpcOutcome.INVALID_PARAMS, "Invalid subscription id.");
    } catch (RpcParams.Invalid e) {
      error = e.outcome();
    }
    return UNSUBSCRIBE_METHODS.contains(method) ? error : METHOD_NOT_FOUND;
  }

  private void subscribe(Subscription subscription) {
    if (!subscription.isOpen()) {
      return; // it ended while the retry delay expired
    }
    Topic topic = subscription.topic();
    JsonNode params = PubSub.parse(topic.params());
    boolean canForward = feed.filter(UpstreamFeed::isAvailable).isPresent();
    try {
      if (topic.isSignature()
          && (!canForward || SubscriptionParams.hasOnlyKnownSignatureOptions(params))) {
        SignatureParams parsed = SubscriptionParams.signature(params);
        signatures.add(subscription, parsed, source.cachedStatus(parsed.signature()));
      } else if (feed.isPresent()) {
        forward(subscription, feed.get());
      } else if (topic.method().equals("slotSubscribe")) {
        SubscriptionParams.requireNone(params);
        slotSubscriptions.add(subscription);
        subscription.onEnd(() -> slotSubscriptions.remove(subscription));
        subscription.onGranted(topic.method());
      } else {
        subscription.onRefused(METHOD_NOT_FOUND);
      }
    } catch (RpcParams.Invalid e) {
      if (canForward) {
        forward(subscription, feed.get());
      } else {
        subscription.onRefused(e.outcome());
      }
    }
  }

  private void forward(Subscription subscription, UpstreamFeed upstream) {
    probe.orElseThrow().onClientRequest();
    subscription.onEnd(() -> upstream.unsubscribe(subscription.topic(), subscription));
    upstream.subscribe(subscription.topic(), subscription);
  }

  /// Checks that the upstream node sends notifications. Call it several times per slot.
  ///
  /// @param clusterSlot the cluster's slot by another source; negative if it is unknown
  public synchronized void checkUpstream(long nowNs, long clusterSlot) {
    probe.orElseThrow().doWork(nowNs, clusterSlot);
  }

  /// Whether a client awaits the confirmation of a transaction.
  public synchronized boolean awaitsSignatures() {
    return shared.counts.signatures > 0;
  }

  /// Closes each client once it awaits no confirmation, so that it reconnects to another node. Call
  /// it repeatedly, for the clients that still arrive.
  public synchronized void drain() {
    shared.clients.values().forEach(PubSubClient::drain);
  }

  /// Like [#drain], without its delay. Returns whether all clients have disconnected.
  public synchronized boolean closeClients() {
    List.copyOf(shared.clients.values())
        .forEach(client -> client.interrupt(PubSubClient.SHUTTING_DOWN));
    return shared.clients.isEmpty();
  }

  /// Reports that a connection of [SubscriptionSource#upstream] is open.
  public synchronized void onUpstreamOpen() {
    feed.orElseThrow().onOpen();
    signatures.onUpstreamOpen();
  }

  /// Handles a message from the open upstream connection.
  public void onUpstreamMessage(String text) {
    try {
      JsonNode message = MAPPER.readTree(text);
      runLocked(() -> feed.orElseThrow().onMessage(message));
    } catch (JacksonException _) {
      source.upstream().orElseThrow().disconnect("a message is not valid JSON");
    }
  }

  /// Ends the subscription whose notification was discarded because of its length.
  ///
  /// @param excerpt the start and the end of the message
  /// @return false if the excerpt names no subscription
  public synchronized boolean onOversizedUpstreamMessage(String excerpt) {
    Matcher id = SUBSCRIPTION_ID.matcher(excerpt);
    if (!id.find()) {
      return false;
    }
    shared.refusals.warn(Refusals.Limit.MESSAGE_SIZE, "ended a subscription: " + OVERSIZED);
    feed.orElseThrow().cancel(id.group(1), OVERSIZED);
    return true;
  }

  /// Reports that an upstream connection or an attempt has failed.
  ///
  /// @param reason for the clients, without secrets
  /// @param isFailingOver whether another node is tried at once
  public synchronized void onUpstreamClose(String reason, boolean isFailingOver) {
    feed.orElseThrow().onClose(reason, isFailingOver);
  }

  /// Notifies the local slot subscriptions, unless this slot or a higher one was reported before.
  public synchronized void onSlot(SlotNotification slot) {
    if (slot.slot() > newestSlot) {
      newestSlot = slot.slot();
      ObjectNode result = MAPPER.createObjectNode();
      result.put("parent", slot.parent()).put("root", slot.root()).put("slot", slot.slot());
      var notification = Notification.of("slotNotification", result);
      List.copyOf(slotSubscriptions).forEach(each -> each.onNotification(notification));
    }
  }

  /// Reports the transactions of a block that has been received, but not executed, to the
  /// subscriptions that have set `enableReceivedNotification`.
  public synchronized void onReceived(long slot, List<Signature> blockSignatures) {
    signatures.onReceived(slot, blockSignatures);
  }

  /// Fetches the statuses of subscribed signatures, and notifies each subscription whose
  /// transaction has reached its commitment. Blocks during the fetch. A failure is reported in
  /// [#status].
  public void pollSignatures() {
    poller.poll();
  }

  public synchronized Status status() {
    return new Status(
        shared.counts.signatures + shared.counts.others,
        feed.map(UpstreamFeed::channelCount).orElse(0),
        shared.interruptedClients,
        poller.failure());
  }
}
