package org.vexor.serve.aggregate;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.vexor.serve.http.SocketClient;

/// The reports that a node has not yet sent to its aggregator. Only the latest event of each topic
/// is kept, which bounds the queue. Thread-safe.
final class ReportQueue implements SocketClient {
  private final Map<String, String> pendingByTopic = new LinkedHashMap<>();

  /// Queues an event, whose first line names its topic.
  @Override
  public synchronized void send(String event) {
    pendingByTopic.put(event.substring(0, event.indexOf('\n')), event);
  }

  /// Removes and returns the pending events.
  synchronized List<String> drain() {
    var events = new ArrayList<>(pendingByTopic.values());
    pendingByTopic.clear();
    return events;
  }

  @Override
  public void close() {}
}
