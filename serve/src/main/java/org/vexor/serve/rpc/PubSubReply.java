package org.vexor.serve.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The response to one WebSocket message, which is complete when all its calls have an outcome.
/// Until then it holds back the notifications of the subscriptions that they have created, because
/// a client discards a notification with an unknown ID. Not thread-safe.
final class PubSubReply {
  private final boolean isBatch;
  private final SortedMap<Integer, String> responses = new TreeMap<>();
  private final List<String> notifications = new ArrayList<>();
  private int missing;
  private long heldChars;

  /// One call of the message.
  record Call(PubSubReply reply, int index, JsonNode id) {}

  /// @param otherResponses the comma-separated responses to the other calls of a batch
  PubSubReply(int calls, boolean isBatch, Optional<String> otherResponses) {
    this.isBatch = isBatch;
    missing = calls;
    otherResponses.ifPresent(text -> put(calls, text));
  }

  private void put(int index, String response) {
    responses.put(index, response);
    heldChars += response.length();
  }

  void complete(Call call, RpcOutcome outcome) {
    put(call.index(), outcome.response(call.id()).toString());
    missing--;
  }

  boolean isComplete() {
    return missing == 0;
  }

  void hold(String notification) {
    notifications.add(notification);
    heldChars += notification.length();
  }

  boolean holdsNotifications() {
    return !notifications.isEmpty();
  }

  long heldChars() {
    return heldChars;
  }

  /// Removes and returns the response, followed by the held notifications.
  List<String> drain() {
    String joined = String.join(",", responses.values());
    List<String> messages = new ArrayList<>(List.of(isBatch ? "[" + joined + "]" : joined));
    messages.addAll(notifications);
    responses.clear();
    notifications.clear();
    return messages;
  }
}
