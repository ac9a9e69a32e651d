package org.vexor.turbine.source;

import java.util.List;
import org.agrona.collections.Long2LongHashMap;
import org.vexor.turbine.shred.ShredView;

/// Compares the arrival times of the copies of each shred, and updates the sources' statistics.
/// Copies are not verified in the order of their arrival, so a shred is *settled*, which decides
/// its first copy, only when every queue has had time to drain. Not thread-safe. Does not allocate
/// after construction.
final class FirstArrivals {
  /// The number of recent shreds that are remembered: five seconds of mainnet.
  static final int CAPACITY = 1 << 16;

  /// The age at which a shred is settled. It is not a time, so that a pause does not count.
  static final int SETTLE_TICKS = 25;

  private static final long MISSING = -1;
  private static final int KEY_SLOT_SHIFT = Short.SIZE + 1;

  private final List<SourceStatistics> sources;

  /// The sequence number of each remembered shred, whose entry is that number modulo [#CAPACITY].
  private final Long2LongHashMap sequences = new Long2LongHashMap(2 * CAPACITY, 0.6f, MISSING);

  private final long[] keys = new long[CAPACITY];

  /// For each entry, a bit mask of the sources that have delivered the shred.
  private final int[] sourceMasks = new int[CAPACITY];

  /// For each entry, one arrival time per source. Settling puts the earliest in the first place.
  private final long[] arrivalsNs;

  /// The value of [#nextSequence] at each recent tick.
  private final long[] sequencesAtTicks = new long[SETTLE_TICKS];

  private int tickIndex;
  private long nextSequence;
  private long settledCount;

  /// The highest slot of an evicted shred.
  private long evictedSlot = -1;

  /// The first arrival of the shred that was evicted last.
  private long evictedNs;

  /// @param sources the statistics, in the order of their source indexes
  FirstArrivals(List<SourceStatistics> sources) {
    this.sources = sources;
    arrivalsNs = new long[CAPACITY * sources.size()];
  }

  /// Records that `source` delivered this shred. Repeated deliveries by one source are ignored.
  ///
  /// @param isNew whether the node had neither received nor recovered the shred
  void record(ShredView shred, boolean isNew, SourceStatistics source, long receivedNs) {
    long key =
        shred.slot() << KEY_SLOT_SHIFT | (long) shred.index() << 1 | (shred.isData() ? 0 : 1);
    long sequence = sequences.get(key);
    if (sequence == MISSING) {
      if (!isNew && shred.slot() <= evictedSlot) {
        source.record(false, receivedNs - evictedNs); // a lower bound of the delay
        return;
      }
      sequence = add(key);
    }
    int entry = (int) (sequence % CAPACITY);
    int bit = 1 << source.sourceIndex();
    if ((sourceMasks[entry] & bit) == 0) {
      sourceMasks[entry] |= bit;
      if (sequence < settledCount) {
        source.record(false, receivedNs - arrivalsNs[entry * sources.size()]);
      } else {
        arrivalsNs[entry * sources.size() + source.sourceIndex()] = receivedNs;
      }
    }
  }

  private long add(long key) {
    int entry = (int) (nextSequence % CAPACITY);
    if (nextSequence >= CAPACITY) {
      settleUpTo(nextSequence - CAPACITY + 1);
      sequences.remove(keys[entry]);
      evictedSlot = Math.max(evictedSlot, keys[entry] >>> KEY_SLOT_SHIFT);
      evictedNs = arrivalsNs[entry * sources.size()];
    }
    keys[entry] = key;
    sourceMasks[entry] = 0;
    sequences.put(key, nextSequence);
    return nextSequence++;
  }

  /// Settles the shreds that were first recorded [#SETTLE_TICKS] calls ago.
  void tick() {
    settleUpTo(sequencesAtTicks[tickIndex]);
    sequencesAtTicks[tickIndex] = nextSequence;
    tickIndex = (tickIndex + 1) % SETTLE_TICKS;
  }

  void settleAll() {
    settleUpTo(nextSequence);
  }

  /// The number of distinct shreds that were settled.
  long settledCount() {
    return settledCount;
  }

  private void settleUpTo(long sequence) {
    for (; settledCount < sequence; settledCount++) {
      int entry = (int) (settledCount % CAPACITY);
      int base = entry * sources.size();
      int first = Integer.numberOfTrailingZeros(sourceMasks[entry]);
      for (int mask = sourceMasks[entry]; mask != 0; mask &= mask - 1) {
        int source = Integer.numberOfTrailingZeros(mask);
        long delayNs = arrivalsNs[base + source] - arrivalsNs[base + first];
        // Ties alternate, so that the order of the sources favors none.
        if (delayNs < 0 || (delayNs == 0 && entry % 2 == 1)) {
          first = source;
        }
      }
      for (int mask = sourceMasks[entry]; mask != 0; mask &= mask - 1) {
        int source = Integer.numberOfTrailingZeros(mask);
        sources
            .get(source)
            .record(source == first, arrivalsNs[base + source] - arrivalsNs[base + first]);
      }
      arrivalsNs[base] = arrivalsNs[base + first];
    }
  }
}
