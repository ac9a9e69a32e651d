package org.vexor.turbine.source;

import org.vexor.turbine.shred.ShredView;

/// Records which source delivered each shred first, in a direct-mapped cache. Not thread-safe. Does
/// not allocate after construction.
final class CopyRace {
  /// Ten seconds of mainnet.
  private static final int PLACE_BITS = 17;

  private static final long GOLDEN = 0x9e3779b97f4a7c15L;

  private final long[] shreds = new long[1 << PLACE_BITS];
  private final long[] firstNs = new long[1 << PLACE_BITS];

  /// A bit mask of the sources that have delivered each shred.
  private final long[] broughtBy = new long[1 << PLACE_BITS];

  private final Standing[] first = new Standing[1 << PLACE_BITS];

  /// Records the arrival of a copy.
  void came(ShredView shred, Standing by, long receivedNs) {
    // Never 0, because the low bits are 2 for data and 3 for coding shreds.
    long which = (shred.slot() << Short.SIZE | shred.index()) << 2 | (shred.isData() ? 2 : 3);
    int place = (int) ((which * GOLDEN) >>> (Long.SIZE - PLACE_BITS));
    long bit = 1L << by.number();
    if (shreds[place] != which) {
      shreds[place] = which;
      firstNs[place] = receivedNs;
      broughtBy[place] = bit;
      first[place] = by;
      by.brought(true);
    } else if ((broughtBy[place] & bit) == 0) {
      by.brought(false);
      if (Long.bitCount(broughtBy[place]) == 1) {
        first[place].wasAhead(receivedNs - firstNs[place]);
      }
      broughtBy[place] |= bit;
    }
  }
}
