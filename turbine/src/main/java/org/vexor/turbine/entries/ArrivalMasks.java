package org.vexor.turbine.entries;

import org.vexor.turbine.shred.ShredView;

/// Decides whether the arrival of a data shred should wake the thread that assembles entry batches.
/// Not thread-safe.
///
/// It divides each slot into groups of 32 consecutive data shreds, and keeps bit masks for recent
/// groups in a direct-mapped table. A collision in the table only delays a batch until the next
/// wake-up.
final class ArrivalMasks {
  private static final int TABLE_SIZE = 8_192;

  /// The distance in the table between the first groups of consecutive slots. It is prime, and
  /// larger than the number of groups in a typical block.
  private static final int GROUPS_PER_SLOT = 67;

  /// The thread also wakes when a group lacks only its last three shreds. It buffers the others
  /// while those arrive, which leaves less to do once the batch is complete.
  private static final int NEARLY_COMPLETE = -1 >>> 3;

  private final long[] keys = new long[TABLE_SIZE];
  private final int[] present = new int[TABLE_SIZE];
  private final int[] batchEnds = new int[TABLE_SIZE];
  private long newestSlot = -1;

  /// Records the arrival of a data shred, and returns whether to wake the thread.
  boolean add(ShredView shred) {
    int group = shred.index() / Integer.SIZE;
    long key = shred.slot() << Short.SIZE | group;
    int tableIndex = (int) (shred.slot() * GROUPS_PER_SLOT + group) & (TABLE_SIZE - 1);
    if (keys[tableIndex] != key) {
      keys[tableIndex] = key;
      present[tableIndex] = 0;
      batchEnds[tableIndex] = 0;
    }
    int bit = 1 << (shred.index() % Integer.SIZE);
    present[tableIndex] |= bit;
    batchEnds[tableIndex] |= shred.isDataComplete() ? bit : 0;
    boolean isNewSlot = shred.slot() > newestSlot;
    newestSlot = Math.max(newestSlot, shred.slot());

    // Compute the mask of the shreds in this group that belong to the same batch as this shred.
    int upToEnd = (Integer.lowestOneBit(batchEnds[tableIndex] & -bit) << 1) - 1;
    int previousEnd = Integer.highestOneBit(batchEnds[tableIndex] & (bit - 1));
    int batchMask = previousEnd == 0 ? upToEnd : upToEnd & -(previousEnd << 1);
    return isNewSlot
        || shred.isDataComplete()
        || (present[tableIndex] & batchMask) == batchMask
        || present[tableIndex] == NEARLY_COMPLETE;
  }
}
