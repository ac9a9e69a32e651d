package org.vexor.turbine.retransmit;

import org.vexor.turbine.shred.ShredView;

/// Deduplicates retransmission over about the last 100,000 shreds. Not thread-safe. Does not
/// allocate after construction.
final class PassedOn {
  /// Two keys per shred, which covers half a minute of mainnet per generation.
  private static final int PLACES = 1 << 18;

  private final long seed;
  private final RecentKeys keys = new RecentKeys(PLACES);

  /// @param seed a secret, so that an attacker cannot craft collisions
  PassedOn(long seed) {
    this.seed = seed;
  }

  /// Records a shred and returns whether to retransmit it. Each is sent once, and at most two
  /// different shreds per index, which is enough for others to detect a duplicate block.
  boolean add(ShredView shred) {
    long place = mix(mix(seed, shred.slot()), 2L * shred.index() + (shred.isData() ? 1 : 0));
    long same = mix(place, shred.longAt(0)); // the start of the signature, which covers the whole set
    if (keys.has(same)) {
      return false;
    }
    long second = place + 1;
    if (keys.has(place) && keys.has(second)) {
      return false;
    }
    keys.add(keys.has(place) ? second : place);
    keys.add(same);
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
