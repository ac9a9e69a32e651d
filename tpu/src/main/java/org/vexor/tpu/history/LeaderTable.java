package org.vexor.tpu.history;

import java.util.List;
import java.util.Map;
import org.vexor.base.BoundedMaps;
import org.vexor.solana.Pubkey;

/// Delivery counters and latencies per leader. At capacity, the least recently used leader is
/// evicted. Thread-safe.
final class LeaderTable {
  private final Map<Pubkey, LeaderRecord> records;

  LeaderTable(int capacity) {
    records = BoundedMaps.lru(capacity);
  }

  synchronized void onSent(Pubkey leader) {
    recordOf(leader).onSent();
  }

  synchronized void onAcknowledged(Pubkey leader, long latencyNs) {
    recordOf(leader).onAcknowledged(latencyNs);
  }

  synchronized void onLanded(Pubkey leader, long latencyNs) {
    recordOf(leader).onLanded(latencyNs);
  }

  synchronized void onMissed(Pubkey leader) {
    recordOf(leader).onMissed();
  }

  synchronized List<LeaderStatistics> statistics() {
    return records.entrySet().stream()
        .map(entry -> entry.getValue().statistics(entry.getKey()))
        .toList();
  }

  private LeaderRecord recordOf(Pubkey leader) {
    return records.computeIfAbsent(leader, key -> new LeaderRecord());
  }
}
