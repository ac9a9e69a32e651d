package org.vexor.gossip.table;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Indexes entries by the high bits of their hash, so that a pull request scans only its partition.
final class CrdsShards {
  static final int SHARD_BITS = 8;

  private final List<List<CrdsEntry>> shards = new ArrayList<>();

  CrdsShards() {
    for (int i = 0; i < 1 << SHARD_BITS; i++) {
      shards.add(new ArrayList<>());
    }
  }

  void add(CrdsEntry entry) {
    List<CrdsEntry> shard = shardOf(entry);
    entry.shardPosition = shard.size();
    shard.add(entry);
  }

  /// Removes an entry in constant time by moving the shard's last entry into its position.
  void remove(CrdsEntry entry) {
    List<CrdsEntry> shard = shardOf(entry);
    CrdsEntry last = shard.removeLast();
    if (last != entry) {
      shard.set(entry.shardPosition, last);
      last.shardPosition = entry.shardPosition;
    }
  }

  /// Visits the entries whose hash prefix matches the high `maskBits` bits of `mask`.
  void forEach(long mask, int maskBits, Consumer<CrdsEntry> action) {
    int first = (int) (mask >>> (Long.SIZE - SHARD_BITS));
    int count = 1;
    if (maskBits < SHARD_BITS) {
      count = 1 << (SHARD_BITS - maskBits);
      first &= -count;
    }
    long lowBits = maskBits < Long.SIZE ? -1L >>> maskBits : 0;
    for (int i = first; i < first + count; i++) {
      for (CrdsEntry entry : shards.get(i)) {
        if ((entry.hashPrefix() | lowBits) == (mask | lowBits)) {
          action.accept(entry);
        }
      }
    }
  }

  private List<CrdsEntry> shardOf(CrdsEntry entry) {
    return shards.get((int) (entry.hashPrefix() >>> (Long.SIZE - SHARD_BITS)));
  }
}
