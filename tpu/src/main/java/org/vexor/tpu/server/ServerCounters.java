package org.vexor.tpu.server;

import java.util.concurrent.atomic.LongAdder;
import org.vexor.base.EnumCounters;

/// The event counters of a TPU server. Thread-safe.
public final class ServerCounters {
  private final EnumCounters<ServerEvent> counts = new EnumCounters<>(ServerEvent.class);
  private final LongAdder bytes = new LongAdder();

  ServerCounters() {}

  void add(ServerEvent event) {
    counts.of(event).increment();
  }

  void addReceived(int length) {
    add(ServerEvent.RECEIVED);
    bytes.add(length);
  }

  public long count(ServerEvent event) {
    return counts.of(event).sum();
  }

  /// Returns the total size of the received transactions.
  public long bytes() {
    return bytes.sum();
  }
}
