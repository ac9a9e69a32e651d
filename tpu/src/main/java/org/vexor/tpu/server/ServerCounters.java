package org.vexor.tpu.server;

import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/// The event counters of a TPU server. Thread-safe.
public final class ServerCounters {
  private final Map<ServerEvent, LongAdder> counts = new EnumMap<>(ServerEvent.class);
  private final LongAdder bytes = new LongAdder();

  ServerCounters() {
    for (ServerEvent event : ServerEvent.values()) {
      counts.put(event, new LongAdder());
    }
  }

  @SuppressWarnings("NullAway") // The constructor adds a counter for every event.
  void add(ServerEvent event) {
    counts.get(event).increment();
  }

  void addReceived(int length) {
    add(ServerEvent.RECEIVED);
    bytes.add(length);
  }

  @SuppressWarnings("NullAway") // The constructor adds a counter for every event.
  public long count(ServerEvent event) {
    return counts.get(event).sum();
  }

  /// Returns the total size of the received transactions.
  public long bytes() {
    return bytes.sum();
  }
}
