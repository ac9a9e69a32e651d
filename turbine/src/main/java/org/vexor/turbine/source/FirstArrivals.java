package org.vexor.turbine.source;

import org.vexor.turbine.shred.ShredView;

/// Records which source delivered each shred first, and updates the sources' statistics. It
/// remembers recent shreds in a direct-mapped cache. Not thread-safe. Does not allocate after
/// construction.
final class FirstArrivals {
  /// The cache has 2^17 entries, which is the number of shreds in ten seconds of mainnet.
  private static final int INDEX_BITS = 17;

  private static final long HASH_MULTIPLIER = 0x9e3779b97f4a7c15L;

  private final long[] keys = new long[1 << INDEX_BITS];
  private final long[] firstArrivalNs = new long[1 << INDEX_BITS];

  /// A bit mask of the sources that have delivered each shred.
  private final long[] sourceMasks = new long[1 << INDEX_BITS];

  private final SourceStatistics[] firstSources = new SourceStatistics[1 << INDEX_BITS];

  /// Records that `source` delivered this shred. Repeated deliveries by one source are ignored.
  void record(ShredView shred, SourceStatistics source, long receivedNs) {
    // The key is never 0, which marks an unused entry: its low bits are 2 for data shreds and 3 for
    // coding shreds.
    long key = (shred.slot() << Short.SIZE | shred.index()) << 2 | (shred.isData() ? 2 : 3);
    int index = (int) ((key * HASH_MULTIPLIER) >>> (Long.SIZE - INDEX_BITS));
    long bit = 1L << source.sourceIndex();
    if (keys[index] != key) {
      keys[index] = key;
      firstArrivalNs[index] = receivedNs;
      sourceMasks[index] = bit;
      firstSources[index] = source;
      source.recordShred(true);
    } else if ((sourceMasks[index] & bit) == 0) {
      source.recordShred(false);
      if (Long.bitCount(sourceMasks[index]) == 1) {
        firstSources[index].recordLead(receivedNs - firstArrivalNs[index]);
      }
      sourceMasks[index] |= bit;
    }
  }
}
