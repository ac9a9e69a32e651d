package org.vexor.serve.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.vexor.serve.http.HttpCall;
import org.vexor.serve.http.Refusals;
import org.vexor.serve.http.SocketClient;
import org.vexor.serve.http.SocketListener;
import org.vexor.solana.Signature;

/// Manages the JSON-RPC subscriptions of WebSocket clients. Signature and slot subscriptions are
/// served here; the [SubscriptionSource] relays all others to the upstream RPC node. Thread-safe.
final class PubSub implements SocketListener, Subscribers {
  /// The maximum number of subscriptions of all clients together.
  static final int MAX_SUBSCRIPTIONS = 20_000;

  private static final int MAX_SIGNATURES_PER_CALL = 256;

  /// The maximum number of signatures whose status one call of [#pollSignatures] fetches. If there
  /// are more subscriptions, successive polls take them in round-robin order.
  private static final int MAX_SIGNATURES_PER_POLL = 8 * MAX_SIGNATURES_PER_CALL;

  private final SubscriptionSource source;
  private final RpcMethods methods;
  private final RpcDispatcher dispatcher;
  private final Refusals refusals;
  private final AtomicLong lastSubscriptionId = new AtomicLong();
  private final AtomicLong newestSlot = new AtomicLong(-1);
  private final AtomicInteger subscriptionCount = new AtomicInteger();
  private final Map<SocketClient, PubSubClient> clients = new ConcurrentHashMap<>();
  private final Map<Long, PubSubClient> slotSubscriptions = new ConcurrentHashMap<>();

  /// The signature subscriptions that still wait for their `receivedSignature` notification, by
  /// subscription ID.
  private final Map<Long, SignatureSubscription> awaitingReceipt = new ConcurrentHashMap<>();

  /// The signature subscriptions by subscription ID, with the next one to poll first. Guarded by
  /// the map's own monitor.
  private final SequencedMap<Long, SignatureSubscription> signatureSubscriptions =
      new LinkedHashMap<>();

  private record SignatureSubscription(
      long id, PubSubClient client, Signature signature, Commitment commitment) {}

  PubSub(
      SubscriptionSource source, RpcMethods methods, RpcDispatcher dispatcher, Refusals refusals) {
    this.source = source;
    this.methods = methods;
    this.dispatcher = dispatcher;
    this.refusals = refusals;
  }

  @Override
  public void onConnect(HttpCall call, SocketClient socket) {
    clients.put(socket, new PubSubClient(socket, refusals));
  }

  @Override
  public void onDisconnect(SocketClient socket) {
    PubSubClient client = clients.remove(socket);
    if (client != null) {
      client.close();
    }
  }

  @Override
  public void onMessage(SocketClient socket, String text) {
    PubSubClient client = clients.get(socket);
    if (client != null) {
      client.respond(
          dispatcher.executeToString(
              text.getBytes(StandardCharsets.UTF_8),
              (method, params) -> call(client, method, params)));
    }
  }

  private RpcOutcome call(PubSubClient client, String method, RpcParams params)
      throws RpcParams.Invalid, IOException {
    if (method.endsWith("Unsubscribe")) {
      return client.remove(params.number(0).orElse(-1))
          ? RpcOutcome.of(true)
          : RpcOutcome.error(RpcOutcome.INVALID_PARAMS, "Invalid subscription id.");
    }
    if (!method.endsWith("Subscribe")) {
      return methods.call(method, params);
    }
    if (subscriptionCount.get() >= MAX_SUBSCRIPTIONS || client.isFull()) {
      refusals.add(Refusals.Limit.SUBSCRIPTIONS);
      return RpcOutcome.error(
          RpcOutcome.INTERNAL_ERROR,
          "too many subscriptions: the limit is %d per client and %d in total"
              .formatted(PubSubClient.MAX_SUBSCRIPTIONS, MAX_SUBSCRIPTIONS));
    }
    long id = lastSubscriptionId.incrementAndGet();
    client.holdNotifications(id);
    return switch (method) {
      case "signatureSubscribe" -> subscribeSignature(client, id, params);
      case "slotSubscribe" -> {
        slotSubscriptions.put(id, client);
        yield register(client, id, () -> slotSubscriptions.remove(id));
      }
      default -> relay(client, id, method, params);
    };
  }

  /// Counts a subscription and adds it to the client. Returns the subscription ID as the result of
  /// the call.
  ///
  /// @param cancel releases the subscription's resources when it ends
  private RpcOutcome register(PubSubClient client, long id, Runnable cancel) {
    subscriptionCount.incrementAndGet();
    client.add(
        id,
        () -> {
          subscriptionCount.decrementAndGet();
          cancel.run();
        });
    return RpcOutcome.of(id);
  }

  /// Handles `signatureSubscribe`. It makes no upstream request, because [#pollSignatures] later
  /// fetches the statuses of many subscriptions together.
  private RpcOutcome subscribeSignature(PubSubClient client, long id, RpcParams params)
      throws RpcParams.Invalid, IOException {
    var subscription =
        new SignatureSubscription(
            id,
            client,
            signature(params.text(0, "signature")),
            params.commitment(1, Commitment.FINALIZED));
    synchronized (signatureSubscriptions) {
      signatureSubscriptions.put(id, subscription);
    }
    if (params.options(1).path("enableReceivedNotification").asBoolean()) {
      awaitingReceipt.put(id, subscription);
    }
    RpcOutcome answer =
        register(
            client,
            id,
            () -> {
              awaitingReceipt.remove(id);
              synchronized (signatureSubscriptions) {
                signatureSubscriptions.remove(id);
              }
            });
    source
        .cachedStatus(subscription.signature())
        .ifPresent(status -> onStatus(subscription, status));
    return answer;
  }

  private static Signature signature(String text) throws RpcParams.Invalid {
    try {
      return Signature.fromBase58(text);
    } catch (IllegalArgumentException e) {
      throw new RpcParams.Invalid("Invalid param: " + e.getMessage());
    }
  }

  /// Relays a subscription to the upstream RPC node through the [SubscriptionSource], and registers
  /// the subscription if that succeeds.
  private RpcOutcome relay(PubSubClient client, long id, String method, RpcParams params)
      throws IOException {
    client.throttle();
    // Record a refusal in advance, because `subscribe` may throw. It is cleared on success.
    client.setRefused(true);
    Optional<Runnable> cancel =
        source.subscribe(
            method,
            params.list(),
            (notificationMethod, result) ->
                client.send(id, notification(notificationMethod, id, result)),
            client::closeWithError);
    if (cancel.isEmpty()) {
      return RpcOutcome.error(RpcOutcome.METHOD_NOT_FOUND, "Method not found");
    }
    client.setRefused(false);
    return register(client, id, cancel.get());
  }

  @Override
  public void onSlot(SlotNotification slot) {
    if (newestSlot.getAndAccumulate(slot.slot(), Math::max) < slot.slot()) {
      ObjectNode result = JsonNodeFactory.instance.objectNode();
      result.put("parent", slot.parent()).put("root", slot.root()).put("slot", slot.slot());
      slotSubscriptions.forEach(
          (id, client) -> client.send(id, notification("slotNotification", id, result)));
    }
  }

  @Override
  public boolean hasSlotSubscriptions() {
    return !slotSubscriptions.isEmpty();
  }

  @Override
  public void onReceived(long slot, List<Signature> blockSignatures) {
    if (awaitingReceipt.isEmpty()) {
      return;
    }
    Set<Signature> received = new HashSet<>(blockSignatures);
    for (SignatureSubscription subscription : List.copyOf(awaitingReceipt.values())) {
      if (received.contains(subscription.signature())
          && awaitingReceipt.remove(subscription.id(), subscription)) {
        send(subscription, withContext(slot).put("value", "receivedSignature"));
      }
    }
  }

  @Override
  public void pollSignatures() throws IOException {
    List<SignatureSubscription> toPoll;
    synchronized (signatureSubscriptions) {
      toPoll = signatureSubscriptions.values().stream().limit(MAX_SIGNATURES_PER_POLL).toList();
      toPoll.forEach(
          subscription -> signatureSubscriptions.putLast(subscription.id(), subscription));
    }
    for (int from = 0; from < toPoll.size(); from += MAX_SIGNATURES_PER_CALL) {
      List<SignatureSubscription> batch =
          toPoll.subList(from, Math.min(toPoll.size(), from + MAX_SIGNATURES_PER_CALL));
      List<Optional<TransactionStatus>> statuses =
          source.currentStatuses(batch.stream().map(SignatureSubscription::signature).toList());
      for (int i = 0; i < batch.size(); i++) {
        SignatureSubscription subscription = batch.get(i);
        statuses.get(i).ifPresent(status -> onStatus(subscription, status));
      }
    }
  }

  /// Notifies and removes the subscription if the transaction has reached its commitment.
  private static void onStatus(SignatureSubscription subscription, TransactionStatus status) {
    if (status.commitment().compareTo(subscription.commitment()) >= 0
        && subscription.client().remove(subscription.id())) {
      ObjectNode result = withContext(status.slot());
      ErrorJson.put(result.putObject("value"), status.error());
      send(subscription, result);
    }
  }

  private static ObjectNode withContext(long slot) {
    ObjectNode result = JsonNodeFactory.instance.objectNode();
    result.putObject("context").put("slot", slot);
    return result;
  }

  private static void send(SignatureSubscription subscription, JsonNode result) {
    long id = subscription.id();
    subscription.client().send(id, notification("signatureNotification", id, result));
  }

  private static String notification(String method, long id, JsonNode result) {
    ObjectNode notification = JsonNodeFactory.instance.objectNode();
    notification.put("jsonrpc", "2.0").put("method", method);
    ObjectNode params = notification.putObject("params");
    params.set("result", result);
    params.put("subscription", id);
    return notification.toString();
  }
}
