package org.vexor.turbine.retransmit;

import org.vexor.turbine.shred.ShredView;

/// Deduplicates retransmission over about the last 100,000 shreds. Not thread-safe. Does not
/// allocate after construction.
final class RetransmitDeduper {
  /// Two keys per shred, which covers half a minute of mainnet per generation.
  private static final int CAPACITY = 1 << 18;

  private final long seed;
  private final RecentKeys keys = new RecentKeys(CAPACITY);

  /// @param seed a secret, so that an attacker cannot craft collisions
  RetransmitDeduper(long seed) {
    this.seed = seed;
  }

  /// Records a shred and returns whether to retransmit it. Each is sent once, and at most two
  /// different shreds per index, which is enough for others to detect a duplicate block.
  boolean add(ShredView shred) {
    long indexKey = mix(mix(seed, shred.slot()), 2L * shred.index() + (shred.isData() ? 1 : 0));
    long shredKey =
        mix(indexKey, shred.longAt(0)); // the start of the signature, which covers the whole set
    if (keys.has(shredKey)) {
      return false;
    }
    long second = indexKey + 1;
    if (keys.has(indexKey) && keys.has(second)) {
      return false;
    }
    keys.add(keys.has(indexKey) ? second : indexKey);
    keys.add(shredKey);
    return true;
  }

  /// The finalizer of SplitMix64.
  private static long mix(long state, long value) {
    long mixed = (state ^ value) + 0x9e3779b97f4a7c15L;
    mixed = (mixed ^ mixed >>> 30) * 0xbf58476d1ce4e5b9L;
    mixed = (mixed ^ mixed >>> 27) * 0x94d049bb133111ebL;
    return mixed ^ mixed >>> 31;
  }
}
