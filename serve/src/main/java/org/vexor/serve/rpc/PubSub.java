package org.vexor.serve.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.vexor.serve.rpc.PubSubClient.Subscription;

/// The subscriptions of WebSocket clients: of a signature, told once when its block has reached the
/// commitment asked for, of slots, and of whatever the source has from elsewhere. Any thread.
final class PubSub {
  /// Of all clients together.
  static final int MOST = 20_000;

  private final RpcSource source;
  private final RpcMethods methods;
  private final RpcDispatcher dispatcher = new RpcDispatcher();
  private final AtomicLong ids = new AtomicLong();

  /// Slot that was told last; of the thread that tells.
  private long newest = -1;

  private final AtomicInteger open = new AtomicInteger();
  private final Map<Object, PubSubClient> clients = new ConcurrentHashMap<>();

  PubSub(RpcSource source, RpcMethods methods) {
    this.source = source;
    this.methods = methods;
  }

  /// Sends a text to a client; must not block.
  @FunctionalInterface
  interface Wire {
    void send(String text);
  }

  /// A client came.
  ///
  /// @param key by which it is known until [#left]
  void joined(Object key, Wire wire) {
    clients.put(key, new PubSubClient(wire));
  }

  /// A client went.
  void left(Object key) {
    PubSubClient client = clients.remove(key);
    if (client != null) {
      open.addAndGet(-client.leave());
    }
  }

  /// A client says something.
  void received(Object key, byte[] text) {
    PubSubClient client = clients.get(key);
    if (client == null) {
      return;
    }
    dispatcher
        .answer(text, (method, params) -> call(client, method, params))
        .ifPresent(client::answer);
    // What is in a block already is told at once, after the answer that names the subscription.
    tellSignatures(client);
  }

  private RpcAnswer call(PubSubClient client, String method, RpcParams params)
      throws RpcParams.Invalid, IOException {
    return switch (method) {
      case "signatureSubscribe" ->
          subscribe(
              client,
              new Subscription.OfSignature(
                  RpcMethods.signature(params.text(0, "signature")),
                  params.commitment(1, Commitment.FINALIZED)));
      case "slotSubscribe" -> subscribe(client, new Subscription.OfSlots());
      default -> {
        if (method.endsWith("Unsubscribe")) {
          yield unsubscribe(client, params);
        }
        yield method.endsWith("Subscribe")
            ? elsewhere(client, method, params)
            : methods.call(method, params);
      }
    };
  }

  private RpcAnswer elsewhere(PubSubClient client, String method, RpcParams params)
      throws IOException {
    client.pace();
    client.refused(true);
    long id = ids.incrementAndGet();
    client.expect(id);
    Optional<Runnable> end =
        source.subscribe(
            method,
            params.list(),
            (notification, result) -> client.tell(id, notification(notification, id, result)));
    if (end.isEmpty()) {
      return RpcAnswer.refused(RpcAnswer.METHOD_NOT_FOUND, "Method not found");
    }
    client.refused(false);
    RpcAnswer answer = subscribe(client, id, new Subscription.Elsewhere(end.get()));
    if (answer instanceof RpcAnswer.Refused) {
      end.get().run();
    }
    return answer;
  }

  private RpcAnswer subscribe(PubSubClient client, Subscription subscription) {
    return subscribe(client, ids.incrementAndGet(), subscription);
  }

  private RpcAnswer subscribe(PubSubClient client, long id, Subscription subscription) {
    if (open.incrementAndGet() <= MOST && client.add(id, subscription)) {
      return RpcAnswer.of(id);
    }
    open.decrementAndGet();
    return RpcAnswer.refused(
        RpcAnswer.INTERNAL,
        "too many subscriptions: the limit is " + PubSubClient.MOST + " per client");
  }

  private RpcAnswer unsubscribe(PubSubClient client, RpcParams params) {
    if (client.remove(params.number(0).orElse(-1))) {
      open.decrementAndGet();
      return RpcAnswer.of(true);
    }
    return RpcAnswer.refused(RpcAnswer.INVALID_PARAMS, "Invalid subscription id.");
  }

  /// Tells all clients what has changed. One thread at a time.
  void changed(SlotTold slot) {
    boolean isNew = slot.slot() > newest;
    newest = Math.max(newest, slot.slot());
    for (PubSubClient client : List.copyOf(clients.values())) {
      client
          .copy()
          .forEach(
              (id, subscription) -> {
                if (isNew && subscription instanceof Subscription.OfSlots) {
                  client.tell(id, slotNotification(id, slot));
                }
              });
      tellSignatures(client);
    }
  }

  private void tellSignatures(PubSubClient client) {
    client
        .copy()
        .forEach(
            (id, subscription) -> {
              if (subscription instanceof Subscription.OfSignature of) {
                tell(client, id, of);
              }
            });
  }

  private void tell(PubSubClient client, long id, Subscription.OfSignature subscription) {
    Optional<SeenTransaction> seen;
    try {
      seen = source.seen(subscription.signature());
    } catch (IOException e) {
      return; // asked again at the next change
    }
    if (seen.isPresent()
        && seen.get().commitment().compareTo(subscription.commitment()) >= 0
        && client.remove(id)) {
      open.decrementAndGet();
      client.tell(id, signatureNotification(id, seen.get()));
    }
  }

  /// Subscriptions that are open.
  int open() {
    return open.get();
  }

  private static String slotNotification(long id, SlotTold slot) {
    ObjectNode result = JsonNodeFactory.instance.objectNode();
    result.put("parent", slot.parent()).put("root", slot.root()).put("slot", slot.slot());
    return notification("slotNotification", id, result);
  }

  private static String signatureNotification(long id, SeenTransaction seen) {
    ObjectNode result = JsonNodeFactory.instance.objectNode();
    result.putObject("context").put("slot", seen.slot());
    ErrorJson.put(result.putObject("value"), seen.error());
    return notification("signatureNotification", id, result);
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
