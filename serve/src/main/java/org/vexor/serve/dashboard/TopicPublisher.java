package org.vexor.serve.dashboard;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.vexor.serve.http.SocketClient;

/// Publishes the values of dashboard topics to subscribers as server-sent events. A topic is a
/// named JSON value, such as `traffic`. A new subscriber first receives the latest value of each
/// topic. Thread-safe.
public final class TopicPublisher {
  private final Map<String, String> latestByTopic = new LinkedHashMap<>();
  private final Set<SocketClient> subscribers = new LinkedHashSet<>();

  /// Adds a subscriber.
  public synchronized void subscribe(SocketClient subscriber) {
    latestByTopic.forEach((topic, text) -> subscriber.send(event(topic, text)));
    subscribers.add(subscriber);
  }

  /// Removes a subscriber.
  public synchronized void unsubscribe(SocketClient subscriber) {
    subscribers.remove(subscriber);
  }

  /// Discards the latest values, so that the next subscriber gets no stale ones.
  public synchronized void clear() {
    latestByTopic.clear();
  }

  /// Discards the latest values of the topics that `isKept` rejects.
  public synchronized void retain(Predicate<String> isKept) {
    latestByTopic.keySet().removeIf(isKept.negate());
  }

  /// Publishes a topic's value if it has changed.
  ///
  /// @param text the value, which must not contain a line break
  public synchronized void publish(String topic, String text) {
    if (!text.equals(latestByTopic.put(topic, text))) {
      String event = event(topic, text);
      subscribers.forEach(subscriber -> subscriber.send(event));
    }
  }

  /// Whether there is a subscriber.
  public synchronized boolean hasSubscribers() {
    return !subscribers.isEmpty();
  }

  synchronized boolean hasValue(String topic) {
    return latestByTopic.containsKey(topic);
  }

  /// Formats a server-sent event (HTML standard §9.2).
  public static String event(String topic, String text) {
    return eventPrefix(topic) + text + "\n\n";
  }

  /// The text that precedes the data in each event of `topic`.
  static String eventPrefix(String topic) {
    return "event: " + topic + "\ndata: ";
  }
}
