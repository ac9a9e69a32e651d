package org.vexor.serve.page;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.vexor.serve.http.SocketClient;

/// Tells all readers the same topics; who comes later gets the last word on each. Any thread.
public final class Broadcast {
  private final Map<String, String> last = new LinkedHashMap<>();
  private final Set<SocketClient> readers = new LinkedHashSet<>();

  /// Somebody reads from now on.
  public synchronized void join(SocketClient reader) {
    last.forEach((topic, text) -> reader.send(event(topic, text)));
    readers.add(reader);
  }

  /// Somebody does not read any more.
  public synchronized void leave(SocketClient reader) {
    readers.remove(reader);
  }

  /// Forgets what was said: who comes next gets no words of long ago.
  synchronized void forget() {
    last.clear();
  }

  /// Says what is true of a topic now, if that is news.
  ///
  /// @param text one line
  public synchronized void tell(String topic, String text) {
    if (!text.equals(last.put(topic, text))) {
      String event = event(topic, text);
      readers.forEach(reader -> reader.send(event));
    }
  }

  /// Whether somebody reads.
  public synchronized boolean isRead() {
    return !readers.isEmpty();
  }

  synchronized boolean knows(String topic) {
    return last.containsKey(topic);
  }

  /// As browsers read it (HTML standard §9.2).
  static String event(String topic, String text) {
    return "event: " + topic + "\ndata: " + text + "\n\n";
  }
}
