package org.vexor.serve.rpc;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.vexor.serve.http.HttpCall;
import org.vexor.serve.http.SocketClient;
import org.vexor.serve.http.SocketListener;

/// The WebSocket endpoint of JSON-RPC. It passes subscription calls to the [Subscribers], which
/// respond asynchronously, and executes all other calls like HTTP requests. Thread-safe.
final class PubSub implements SocketListener {

  private final Subscribers subscribers;
  private final Function<String, Optional<String>> otherCalls;

  /// @param otherCalls executes a request or batch without subscriptions, or rejects an invalid
  ///   one, and returns the response if there is one; may block
  PubSub(Subscribers subscribers, Function<String, Optional<String>> otherCalls) {
    this.subscribers = subscribers;
    this.otherCalls = otherCalls;
  }

  /// Parses a client's JSON; returns a missing node if it is invalid.
  static JsonNode parse(String text) {
    try {
      return RpcDispatcher.MAPPER.readTree(text);
    } catch (JacksonException _) {
      return MissingNode.getInstance();
    }
  }

  @Override
  public void onConnect(HttpCall call, SocketClient socket) {
    subscribers.add(socket);
  }

  @Override
  public void onDisconnect(SocketClient socket) {
    subscribers.remove(socket);
  }

  @Override
  public void onMessage(SocketClient socket, String text) {
    JsonNode request = parse(text);
    List<JsonNode> subscriptionCalls = new ArrayList<>();
    ArrayNode others = RpcDispatcher.MAPPER.createArrayNode();
    for (JsonNode call : request.isArray() ? request : List.of(request)) {
      if (isSubscriptionCall(call)) {
        subscriptionCalls.add(call);
      } else {
        others.add(call);
      }
    }
    if (subscriptionCalls.isEmpty()
        || subscriptionCalls.size() + others.size() > RpcDispatcher.MAX_BATCH_SIZE) {
      otherCalls.apply(text).ifPresent(socket::send);
      return;
    }
    // The responses of a batch may be in any order (JSON-RPC 2.0 §6).
    Optional<String> otherResponses =
        others.isEmpty()
            ? Optional.empty()
            : otherCalls
                .apply(others.toString())
                .map(array -> array.substring(1, array.length() - 1));
    subscribers.execute(socket, subscriptionCalls, request.isArray(), otherResponses);
  }

  private static boolean isSubscriptionCall(JsonNode call) {
    JsonNode id = call.path("id");
    String method = call.path("method").asText();
    return (id.isTextual() || id.isNumber() || id.isNull())
        && (method.endsWith("Subscribe") || method.endsWith("Unsubscribe"));
  }
}
