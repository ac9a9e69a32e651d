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

  synchronized void sent(Pubkey leader) {
    record(leader).sent();
  }

  synchronized void acknowledged(Pubkey leader, long latencyNs) {
    record(leader).acknowledged(latencyNs);
  }

  synchronized void landed(Pubkey leader, long latencyNs) {
    record(leader).landed(latencyNs);
  }

  synchronized List<LeaderStatistics> all() {
    return records.entrySet().stream()
        .map(entry -> entry.getValue().statistics(entry.getKey()))
        .toList();
  }

  private LeaderRecord record(Pubkey leader) {
    return records.computeIfAbsent(leader, key -> new LeaderRecord());
  }
}
