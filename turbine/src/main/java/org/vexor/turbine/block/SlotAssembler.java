package org.vexor.turbine.block;

import static org.vexor.turbine.shred.ShredLayout.FLAGS_OFFSET;
import static org.vexor.turbine.shred.ShredLayout.FLAG_LAST_IN_SLOT;
import static org.vexor.turbine.shred.ShredLayout.SET_SHREDS;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongSupplier;
import org.agrona.collections.Int2ObjectHashMap;
import org.vexor.turbine.erasure.ReedSolomon;
import org.vexor.turbine.fec.FecSet;
import org.vexor.turbine.fec.FecSets;
import org.vexor.turbine.fec.ShredFate;
import org.vexor.turbine.shred.ShredFilter;
import org.vexor.turbine.shred.ShredView;

/// Collects the shreds of one slot, and tracks its FEC sets, which data shreds are present, and the
/// index of its last data shred. Not thread-safe.
final class SlotAssembler {
  private static final int UNKNOWN = -1;
  private static final int MAX_SHREDS = ShredFilter.DEFAULT_INDEX_LIMIT;
  private static final int INITIAL_SETS = 64;

  private final FecSets sets;
  private final long slot;
  private final LongSupplier clockNs;
  private final long firstSeenNs;
  private final Int2ObjectHashMap<FecSet> setsByIndex = new Int2ObjectHashMap<>();
  private final long[] presentBits = new long[MAX_SHREDS / Long.SIZE];
  private final int[] fates = new int[ShredFate.values().length];
  private int version = UNKNOWN;
  private int parentOffset = UNKNOWN;
  private int highestIndex = UNKNOWN;
  private int lastIndex = UNKNOWN;

  /// The number of data shreds that are present without a gap, starting at index 0.
  private int contiguousCount;

  private int dataPresent;
  private int dataReceived;
  private boolean contradictory;
  private long firstReceivedNs = Long.MAX_VALUE;
  private long lastReceivedNs = Long.MIN_VALUE;
  private int repaired;

  /// For each FEC set, in index order, the time at which a shred of that set or of a later set
  /// first arrived. From then on, the set's missing shreds are expected to arrive.
  private long[] expectedSinceNs = new long[INITIAL_SETS];

  private int expectedSets;

  private int sealedSets;
  private boolean isPinned;
  private boolean isReleased;

  SlotAssembler(FecSets sets, long slot, LongSupplier clockNs) {
    this.sets = sets;
    this.slot = slot;
    this.clockNs = clockNs;
    firstSeenNs = clockNs.getAsLong();
  }

  /// Adds a shred, and counts and returns the outcome.
  ///
  /// @param root holds the shred's Merkle root at `rootOffset`
  /// @param leaf the shred's Merkle leaf hash, or an empty array if it is unknown
  ShredFate offer(ShredView shred, byte[] root, int rootOffset, byte[] leaf) {
    ShredFate fate = insert(shred, root, rootOffset, leaf);
    fates[fate.ordinal()]++;
    return fate;
  }

  /// Records the arrival of a new shred. Shreds are not verified in the order of their arrival.
  void recordArrival(long receivedNs, boolean isRepaired) {
    firstReceivedNs = Math.min(firstReceivedNs, receivedNs);
    lastReceivedNs = Math.max(lastReceivedNs, receivedNs);
    repaired += isRepaired ? 1 : 0;
  }

  ShredArrivals arrivals() {
    return new ShredArrivals(firstReceivedNs, lastReceivedNs, repaired);
  }

  /// Returns whether the shred was already recovered, and has not been received since.
  boolean isRecovered(ShredView shred) {
    FecSet set = setsByIndex.get(shred.fecSetIndex());
    return set != null && set.isRecovered(shred);
  }

  /// Counts the first received copy of a shred that was already recovered, and returns true.
  /// Returns false for any other shred. See [FecSet#acceptLate].
  boolean acceptLate(ShredView headers) {
    FecSet set = setsByIndex.get(headers.fecSetIndex());
    if (set == null || !set.acceptLate(headers)) {
      return false;
    }
    fates[ShredFate.KEPT.ordinal()]++;
    if (headers.isData()) {
      dataReceived++;
    }
    return true;
  }

  /// Records a verified shred that arrives after [#releaseShreds], and returns whether it was
  /// neither received nor recovered before. Only a coding shred can be new by then.
  boolean offerAfterFinish(ShredView shred, byte[] root, int rootOffset) {
    FecSet set = setsByIndex.get(shred.fecSetIndex());
    return set != null
        && set.state() == FecSet.State.COMPLETE
        && !shred.isData()
        && !set.isRecovered(shred)
        && sets.offer(set, shred, root, rootOffset) == ShredFate.KEPT;
  }

  private ShredFate insert(ShredView shred, byte[] root, int rootOffset, byte[] leaf) {
    if (shred.isLegacy()) {
      return ShredFate.LEGACY;
    }
    if (shred.index() >= MAX_SHREDS || shred.fecSetIndex() >= MAX_SHREDS) {
      return ShredFate.SLOT_TOO_LARGE;
    }
    if (version != UNKNOWN && shred.version() != version) {
      return ShredFate.VERSION_CONFLICT;
    }
    if (shred.isData()) {
      ShredFate fate = checkData(shred);
      if (fate != ShredFate.KEPT) {
        return fate;
      }
    }
    FecSet existingSet = setsByIndex.get(shred.fecSetIndex());
    FecSet set = existingSet == null ? sets.open(slot, shred.fecSetIndex()) : existingSet;
    if (shred.isData() && belongsToAnotherSet(shred, set)) {
      releaseIfUnregistered(existingSet != null, set);
      return ShredFate.OUTSIDE_SET;
    }
    boolean wasCollecting = set.state() == FecSet.State.COLLECTING;
    ShredFate fate = sets.offer(set, shred, root, rootOffset, leaf);
    if (fate != ShredFate.KEPT) {
      releaseIfUnregistered(existingSet != null, set);
      return fate;
    }
    if (existingSet == null) {
      setsByIndex.put(shred.fecSetIndex(), set);
    }
    version = shred.version();
    markExpected(shred.fecSetIndex() / SET_SHREDS);
    record(shred);
    if (wasCollecting && set.state() != FecSet.State.COLLECTING) {
      record(set);
    }
    return ShredFate.KEPT;
  }

  /// Records the current time in `expectedSinceNs` for the set with this ordinal and for all
  /// earlier sets that have no time yet.
  private void markExpected(int set) {
    if (set < expectedSets) {
      return;
    }
    if (set >= expectedSinceNs.length) {
      expectedSinceNs = Arrays.copyOf(expectedSinceNs, Math.max(set + 1, 2 * expectedSets));
    }
    Arrays.fill(expectedSinceNs, expectedSets, set + 1, clockNs.getAsLong());
    expectedSets = set + 1;
  }

  /// Reports the missing data shreds of the FEC sets that have been expected since before the given
  /// time. Assumes that each set has 32 data and 32 coding shreds.
  void missing(long expectedBeforeNs, MissingShredListener sink) {
    int overdueSets = 0;
    while (overdueSets < expectedSets && expectedSinceNs[overdueSets] - expectedBeforeNs <= 0) {
      missing(overdueSets * SET_SHREDS, sink);
      overdueSets++;
    }
    if (lastIndex == UNKNOWN && overdueSets == expectedSets) {
      sink.missing(slot, overdueSets * SET_SHREDS, true);
    }
  }

  private void missing(int fecSetIndex, MissingShredListener sink) {
    FecSet set = setsByIndex.get(fecSetIndex);
    if (set != null && set.state() != FecSet.State.COLLECTING) {
      return;
    }
    int needed = SET_SHREDS - (set == null ? 0 : set.receivedData() + set.receivedCode());
    int missingMask = 0;
    for (int position = 0; position < SET_SHREDS; position++) {
      if (set == null || !set.hasData(position)) {
        missingMask |= 1 << position;
      }
    }
    sink.missingSet(slot, fecSetIndex, missingMask, needed);
  }

  private void releaseIfUnregistered(boolean isRegistered, FecSet set) {
    if (!isRegistered) {
      sets.release(set);
    }
  }

  private ShredFate checkData(ShredView shred) {
    if (parentOffset != UNKNOWN && shred.parentOffset() != parentOffset) {
      return ShredFate.PARENT_CONFLICT;
    }
    return conflictsWithLastIndex(shred.index(), shred.isLastInSlot())
        ? ShredFate.LAST_INDEX_CONFLICT
        : ShredFate.KEPT;
  }

  private boolean conflictsWithLastIndex(int index, boolean isLast) {
    if (lastIndex != UNKNOWN && (isLast ? index != lastIndex : index > lastIndex)) {
      return true;
    }
    return isLast && highestIndex > index;
  }

  private boolean belongsToAnotherSet(ShredView shred, FecSet set) {
    int position = shred.index() - set.fecSetIndex();
    return isPresent(shred.index())
        && set.state() != FecSet.State.DISCARDED
        && position < ReedSolomon.MAX_DATA
        && !set.hasData(position);
  }

  private void record(ShredView shred) {
    if (shred.isData()) {
      dataReceived++;
      parentOffset = shred.parentOffset();
      addData(shred.index(), shred.isLastInSlot());
    }
  }

  /// Records the data shreds of a set that has just been completed or discarded.
  private void record(FecSet set) {
    if (set.state() == FecSet.State.DISCARDED) {
      contradictory = true;
      return;
    }
    if (parentOffset == UNKNOWN) {
      parentOffset = set.parentOffset();
    }
    contradictory |= set.parentOffset() != parentOffset;
    for (int position = 0; position < set.dataCount(); position++) {
      int index = set.fecSetIndex() + position;
      int flags = set.dataBytes()[set.dataOffset(position) + FLAGS_OFFSET];
      boolean isLast = (flags & FLAG_LAST_IN_SLOT) == FLAG_LAST_IN_SLOT;
      if (index >= MAX_SHREDS || conflictsWithLastIndex(index, isLast)) {
        contradictory = true;
        return;
      }
      addData(index, isLast);
    }
  }

  private void addData(int index, boolean isLast) {
    if (!isPresent(index)) {
      presentBits[index / Long.SIZE] |= 1L << index;
      dataPresent++;
    }
    highestIndex = Math.max(highestIndex, index);
    if (isLast) {
      lastIndex = index;
    }
    while (contiguousCount < MAX_SHREDS && isPresent(contiguousCount)) {
      contiguousCount++;
    }
  }

  private boolean isPresent(int index) {
    return (presentBits[index / Long.SIZE] >>> index & 1)
        != 0; // the shift distance is taken modulo 64
  }

  long slot() {
    return slot;
  }

  long firstSeenNs() {
    return firstSeenNs;
  }

  int version() {
    return version;
  }

  int parentOffset() {
    return parentOffset;
  }

  /// Returns the number of data shreds received, including those that had already been recovered.
  int dataReceived() {
    return dataReceived;
  }

  /// Returns the number of data shreds present, whether received or recovered.
  int dataPresent() {
    return dataPresent;
  }

  /// Returns the minimum number of data shreds in the slot, judging by the highest index seen.
  int dataExpected() {
    return Math.max(lastIndex, highestIndex) + 1;
  }

  boolean hasLastIndex() {
    return lastIndex != UNKNOWN;
  }

  /// Returns how many of the offered shreds had this outcome.
  int fates(ShredFate fate) {
    return fates[fate.ordinal()];
  }

  /// Returns whether all data shreds up to the last are present and consistent.
  boolean isComplete() {
    return lastIndex != UNKNOWN && contiguousCount > lastIndex && !contradictory;
  }

  /// Returns whether the slot's shreds are inconsistent, so that it cannot become a block.
  boolean isContradictory() {
    return contradictory;
  }

  List<FecSet> setsInOrder() {
    List<FecSet> ordered = new ArrayList<>(setsByIndex.values());
    ordered.sort(Comparator.comparingInt(FecSet::fecSetIndex));
    return ordered;
  }

  /// Frees the shred bytes of a finished slot, but keeps the record of which shreds were received.
  void releaseShreds() {
    if (!isPinned) {
      setsByIndex.values().forEach(sets::releaseShreds);
    }
  }

  /// Frees the shreds for good, but goes on counting those that are offered. Returns the number of
  /// FEC sets. The slot must not be [released][#release], because its sets cannot be reused.
  int seal() {
    setsByIndex.values().forEach(sets::seal);
    sealedSets = setsByIndex.size();
    return sealedSets;
  }

  int sealedSets() {
    return sealedSets;
  }

  /// Releases all FEC sets. The object must not be used afterwards.
  void release() {
    isReleased = true;
    if (!isPinned) {
      setsByIndex.values().forEach(sets::release);
      setsByIndex.clear();
    }
  }

  /// Postpones [#releaseShreds] and [#release] of a closed slot, while another thread decodes it.
  void pin() {
    isPinned = true;
  }

  /// Frees the shreds, and completes a postponed [#release].
  void unpin() {
    isPinned = false;
    releaseShreds();
    if (isReleased) {
      release();
    }
  }
}
