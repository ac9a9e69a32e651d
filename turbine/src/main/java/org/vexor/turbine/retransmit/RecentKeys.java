package org.vexor.turbine.retransmit;

import org.agrona.collections.LongHashSet;

/// A set that remembers at least the last `capacity` keys that were added. New keys go into a young
/// generation; when that is full it becomes the old generation, and the previous old one is
/// discarded. Not thread-safe. Does not allocate after construction.
final class RecentKeys {
  private static final float LOAD_FACTOR = 0.5f;

  private final int capacity;
  private LongHashSet young;
  private LongHashSet old;

  RecentKeys(int capacity) {
    this.capacity = capacity;
    young = new LongHashSet(capacity, LOAD_FACTOR);
    old = new LongHashSet(capacity, LOAD_FACTOR);
  }

  boolean contains(long key) {
    return young.contains(key) || old.contains(key);
  }

  /// Adds a key. If the young generation is full, the old one is discarded first.
  void add(long key) {
    if (young.size() >= capacity) {
      LongHashSet emptied = old;
      emptied.clear();
      old = young;
      young = emptied;
    }
    young.add(key);
  }

  /// Removes a key, and returns whether it was present.
  boolean remove(long key) {
    boolean wasYoung = young.remove(key);
    return old.remove(key) || wasYoung;
  }
}
