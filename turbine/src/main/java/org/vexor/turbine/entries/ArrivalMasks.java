package org.vexor.turbine.entries;

import org.vexor.turbine.shred.ShredView;

/// Decides whether a data shred should wake the listener's thread, from bit masks of recent groups
/// of 32 shreds. A collision in the table delays a batch until the next wake-up. Not thread-safe.
final class ArrivalMasks {
  enum Outcome {
    NOTHING,
    /// The shred begins a new slot or may complete a batch.
    WAKE,
    /// The next shred in order completes the group.
    ONE_LEFT
  }

  private static final int GROUPS = 8_192;

  /// The table stride per slot: a prime, and more groups than a typical block has.
  private static final int GROUPS_PER_SLOT = 67;

  private final long[] keys = new long[GROUPS];
  private final int[] present = new int[GROUPS];
  private final int[] batchEnds = new int[GROUPS];
  private long newestSlot = -1;

  Outcome add(ShredView shred) {
    int group = shred.index() / Integer.SIZE;
    long key = shred.slot() << Short.SIZE | group;
    int at = (int) (shred.slot() * GROUPS_PER_SLOT + group) & (GROUPS - 1);
    if (keys[at] != key) {
      keys[at] = key;
      present[at] = 0;
      batchEnds[at] = 0;
    }
    int bit = 1 << (shred.index() % Integer.SIZE);
    present[at] |= bit;
    batchEnds[at] |= shred.isDataComplete() ? bit : 0;
    boolean isNewSlot = shred.slot() > newestSlot;
    newestSlot = Math.max(newestSlot, shred.slot());

    // The part of the shred's batch that lies in this group.
    int upToEnd = (Integer.lowestOneBit(batchEnds[at] & -bit) << 1) - 1;
    int previousEnd = Integer.highestOneBit(batchEnds[at] & (bit - 1));
    int batch = previousEnd == 0 ? upToEnd : upToEnd & -(previousEnd << 1);
    if (isNewSlot || shred.isDataComplete() || (present[at] & batch) == batch) {
      return Outcome.WAKE;
    }
    return present[at] == Integer.MAX_VALUE && bit == 1 << 30 ? Outcome.ONE_LEFT : Outcome.NOTHING;
  }
}
