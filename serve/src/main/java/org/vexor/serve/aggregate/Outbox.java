package org.vexor.serve.aggregate;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.vexor.serve.http.SocketClient;

/// What waits to be reported: of each topic the last word, however slow the way is. Any thread.
final class Outbox implements SocketClient {
  private final Map<String, String> waiting = new LinkedHashMap<>();

  /// Takes an event, whose first line is its topic.
  @Override
  public synchronized void send(String event) {
    waiting.put(event.substring(0, event.indexOf('\n')), event);
  }

  /// What waited, which then waits no more.
  synchronized List<String> take() {
    var events = new ArrayList<>(waiting.values());
    waiting.clear();
    return events;
  }

  @Override
  public void close() {}
}
