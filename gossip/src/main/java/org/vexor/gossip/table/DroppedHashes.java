package org.vexor.gossip.table;

import java.util.ArrayDeque;
import org.vexor.gossip.crds.CrdsValue;
import org.vexor.solana.Hash;

/// Remembers the hashes of purged or rejected values for a while, so that pull filters can exclude
/// them. Bounded; the oldest is evicted first.
final class DroppedHashes {
  private final ArrayDeque<Dropped> dropped = new ArrayDeque<>();
  private final int capacity;
  private final long retentionMs;

  DroppedHashes(int capacity, long retentionMs) {
    this.capacity = capacity;
    this.retentionMs = retentionMs;
  }

  void add(CrdsValue value, long nowMs) {
    if (dropped.size() == capacity) {
      dropped.removeFirst();
    }
    dropped.addLast(new Dropped(value.hash(), value.hashPrefix(), nowMs));
  }

  void expire(long nowMs) {
    while (!dropped.isEmpty() && dropped.getFirst().droppedAtMs() + retentionMs < nowMs) {
      dropped.removeFirst();
    }
  }

  int size() {
    return dropped.size();
  }

  void forEach(HashVisitor action) {
    dropped.forEach(entry -> action.visit(entry.prefix(), entry.hash()));
  }

  private record Dropped(Hash hash, long prefix, long droppedAtMs) {}
}
