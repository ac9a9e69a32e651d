package org.vexor.serve.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.vexor.serve.http.HttpCall;
import org.vexor.serve.http.SocketClient;
import org.vexor.serve.http.SocketListener;

/// The WebSocket of an Agave node, for single requests with valid parameters.
/// [RecordedSubscriptionsTest] compares it with a real node. Thread-safe.
public final class StubPubSub implements SocketListener {
  private static final int MAX_MESSAGE_BYTES = 4_096;
  private static final String METHODS =
      "(account|logs|program|root|signature|slot|slotsUpdates|vote)(S|Uns)ubscribe";

  /// The parsed parameters, with the defaults filled in.
  private record Key(String method, JsonNode subject, JsonNode options) {}

  private final Map<Key, Long> ids = new HashMap<>();
  private final Map<SocketClient, Set<Long>> clients = new LinkedHashMap<>();
  private final List<String> methods = new ArrayList<>();
  private long nextId = 100;
  private int limit = Integer.MAX_VALUE;

  @Override
  public void onConnect(HttpCall call, SocketClient client) {
    connect(client);
  }

  synchronized void connect(SocketClient client) {
    clients.put(client, new HashSet<>());
  }

  @Override
  public synchronized void onDisconnect(SocketClient client) {
    clients.remove(client);
    forgetUnusedIds();
  }

  private void forgetUnusedIds() {
    ids.values().removeIf(id -> clients.values().stream().noneMatch(own -> own.contains(id)));
  }

  @Override
  public synchronized void onMessage(SocketClient client, String text) {
    Set<Long> own = clients.get(client);
    if (own == null || text.getBytes(StandardCharsets.UTF_8).length > MAX_MESSAGE_BYTES) {
      client.close();
      return;
    }
    JsonNode request = PubSub.parse(text);
    methods.add(request.path("method").asText());
    RpcOutcome outcome = call(own, methods.getLast(), request.path("params"));
    client.send(outcome.response(request.path("id")).toString());
  }

  private RpcOutcome call(Set<Long> own, String method, JsonNode params) {
    if (!method.matches(METHODS)) {
      return RpcOutcome.error(RpcOutcome.METHOD_NOT_FOUND, "Method not found");
    }
    if (method.endsWith("Unsubscribe")) {
      boolean existed = own.remove(params.path(0).asLong());
      forgetUnusedIds();
      return existed
          ? RpcOutcome.of(true)
          : RpcOutcome.error(RpcOutcome.INVALID_PARAMS, "Invalid subscription id.");
    }
    if (own.size() >= limit) {
      return RpcOutcome.error(7429, "too many subscriptions");
    }
    JsonNode given = params.path(1);
    ObjectNode options = JsonNodeFactory.instance.objectNode();
    options.put(
        "commitment",
        Commitment.of(given.path("commitment").asText()).orElse(Commitment.FINALIZED).text());
    options.put("encoding", given.path("encoding").asText("binary"));
    options.put("receipt", given.path("enableReceivedNotification").asBoolean());
    long id = ids.computeIfAbsent(new Key(method, params.path(0), options), _ -> nextId++);
    own.add(id);
    return RpcOutcome.of(id);
  }

  /// Notifies all subscriptions of a kind, such as `account`. The status of a signature ends its
  /// subscriptions.
  public synchronized void publish(String kind, String result) {
    boolean isFinal = kind.equals("signature") && !result.contains("receivedSignature");
    ids.forEach(
        (key, id) ->
            clients.forEach(
                (client, own) -> {
                  if (key.method().equals(kind + "Subscribe")
                      && (isFinal ? own.remove(id) : own.contains(id))) {
                    client.send(notification(kind, result, id));
                  }
                }));
    forgetUnusedIds();
  }

  static String notification(String kind, String result, long id) {
    return "{\"jsonrpc\":\"2.0\",\"method\":\"%sNotification\",\"params\":{\"result\":%s,\"subscription\":%d}}"
        .formatted(kind, result, id);
  }

  /// Limits the subscriptions per connection, as providers do.
  synchronized void limit(int subscriptions) {
    limit = subscriptions;
  }

  /// The methods of all requests so far.
  public synchronized List<String> methods() {
    return List.copyOf(methods);
  }

  public synchronized int subscriptionCount() {
    return ids.size();
  }
}
