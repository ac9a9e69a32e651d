package org.vexor.turbine.entries;

import org.vexor.turbine.shred.ShredView;

/// Decides whether the arrival of a data shred may have made entries readable. Not thread-safe.
///
/// It divides each slot into groups of 32 consecutive data shreds, and keeps bit masks for recent
/// groups in a direct-mapped table. A collision in the table only delays entries until the next
/// such shred.
final class ArrivalMasks {
  private static final int TABLE_SIZE = 8_192;

  /// The distance in the table between the first groups of consecutive slots. It is prime, and
  /// larger than the number of groups in a typical block.
  private static final int GROUPS_PER_SLOT = 67;

  private final long[] keys = new long[TABLE_SIZE];
  private final int[] present = new int[TABLE_SIZE];
  private final int[] batchEnds = new int[TABLE_SIZE];
  private final boolean[] hasProvedEnd = new boolean[TABLE_SIZE];
  private long newestSlot = -1;

  /// Records the arrival of a data shred, and returns whether entries should be read.
  boolean add(ShredView shred) {
    int group = shred.index() / Integer.SIZE;
    long key = shred.slot() << Short.SIZE | group;
    int tableIndex = (int) (shred.slot() * GROUPS_PER_SLOT + group) & (TABLE_SIZE - 1);
    if (keys[tableIndex] != key) {
      keys[tableIndex] = key;
      present[tableIndex] = 0;
      batchEnds[tableIndex] = 0;
      hasProvedEnd[tableIndex] = false;
    }
    int bit = 1 << (shred.index() % Integer.SIZE);
    present[tableIndex] |= bit;
    batchEnds[tableIndex] |= shred.isDataComplete() ? bit : 0;
    boolean isNewSlot = shred.slot() > newestSlot;
    newestSlot = Math.max(newestSlot, shred.slot());

    boolean isFirstProofOfEnd = !hasProvedEnd[tableIndex] && BatchPrefixes.provesEnd(shred);
    hasProvedEnd[tableIndex] |= isFirstProofOfEnd;

    // Compute the mask of the shreds in this group that belong to the same batch as this shred.
    int upToEnd = (Integer.lowestOneBit(batchEnds[tableIndex] & -bit) << 1) - 1;
    int previousEnd = Integer.highestOneBit(batchEnds[tableIndex] & (bit - 1));
    int batchMask = previousEnd == 0 ? upToEnd : upToEnd & -(previousEnd << 1);
    // A shred without a payload adds no entry, so it matters only if it completes the batch.
    int needed = shred.payloadBytes() == 0 ? batchMask : batchMask & (bit - 1);
    return isNewSlot
        || isFirstProofOfEnd
        || shred.isDataComplete()
        || (present[tableIndex] & needed) == needed;
  }
}
