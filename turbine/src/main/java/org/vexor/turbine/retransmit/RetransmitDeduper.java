package org.vexor.turbine.retransmit;

import org.vexor.turbine.shred.ShredView;

/// Prevents a shred from being retransmitted twice. It remembers at least the last 130,000 shreds.
/// Not thread-safe. Does not allocate after construction.
final class RetransmitDeduper {
  /// The number of keys to remember. Each shred takes two, so this covers half a minute of mainnet.
  private static final int CAPACITY = 1 << 18;

  private final long seed;
  private final RecentKeys keys = new RecentKeys(CAPACITY);

  /// Creates an empty deduplicator.
  ///
  /// @param seed a secret for the hash function, so that an attacker cannot craft collisions
  RetransmitDeduper(long seed) {
    this.seed = seed;
  }

  /// Records a shred and returns whether to retransmit it. Each shred is retransmitted once. At
  /// most two different shreds are retransmitted per slot, type and index, which is enough for
  /// other nodes to detect that the leader produced two versions of a block.
  boolean add(ShredView shred) {
    long indexKey = mix(mix(seed, shred.slot()), 2L * shred.index() + (shred.isData() ? 1 : 0));
    // The first eight bytes of the signature distinguish different shreds with the same index.
    long shredKey = mix(indexKey, shred.longAt(0));
    if (keys.contains(shredKey)) {
      return false;
    }
    long secondIndexKey = indexKey + 1;
    if (keys.contains(indexKey) && keys.contains(secondIndexKey)) {
      return false;
    }
    keys.add(keys.contains(indexKey) ? secondIndexKey : indexKey);
    keys.add(shredKey);
    return true;
  }

  /// Hashes a value into a state with the finalizer of SplitMix64.
  private static long mix(long state, long value) {
    long mixed = (state ^ value) + 0x9e3779b97f4a7c15L;
    mixed = (mixed ^ mixed >>> 30) * 0xbf58476d1ce4e5b9L;
    mixed = (mixed ^ mixed >>> 27) * 0x94d049bb133111ebL;
    return mixed ^ mixed >>> 31;
  }
}
