package org.vexor.serve.page;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.vexor.serve.http.SocketClient;

/// Publishes topics to subscribers, and replays the latest value of each to a new one. Thread-safe.
public final class Broadcast {
  private final Map<String, String> last = new LinkedHashMap<>();
  private final Set<SocketClient> readers = new LinkedHashSet<>();

  /// Adds a subscriber.
  public synchronized void join(SocketClient reader) {
    last.forEach((topic, text) -> reader.send(event(topic, text)));
    readers.add(reader);
  }

  /// Removes a subscriber.
  public synchronized void leave(SocketClient reader) {
    readers.remove(reader);
  }

  /// Discards the latest values, so that the next subscriber gets no stale ones.
  synchronized void forget() {
    last.clear();
  }

  /// Publishes a topic's value if it has changed.
  ///
  /// @param text one line
  public synchronized void tell(String topic, String text) {
    if (!text.equals(last.put(topic, text))) {
      String event = event(topic, text);
      readers.forEach(reader -> reader.send(event));
    }
  }

  /// Whether there is a subscriber.
  public synchronized boolean isRead() {
    return !readers.isEmpty();
  }

  synchronized boolean knows(String topic) {
    return last.containsKey(topic);
  }

  /// Formats a server-sent event (HTML standard §9.2).
  static String event(String topic, String text) {
    return "event: " + topic + "\ndata: " + text + "\n\n";
  }
}
