package org.vexor.turbine.fec;

/// A bit set of up to 128 shred positions.
final class ShredBits {
  private long low;
  private long high;

  void clear() {
    low = 0;
    high = 0;
  }

  boolean has(int shred) {
    return ((shred < 64 ? low : high) >>> shred & 1) != 0; // the shift distance is taken modulo 64
  }

  void add(int shred) {
    if (shred < 64) {
      low |= 1L << shred;
    } else {
      high |= 1L << shred;
    }
  }

  int count() {
    return Long.bitCount(low) + Long.bitCount(high);
  }

  /// Returns the lowest position in the set, or -1 if it is empty.
  int first() {
    if (low != 0) {
      return Long.numberOfTrailingZeros(low);
    }
    return high == 0 ? -1 : 64 + Long.numberOfTrailingZeros(high);
  }

  /// Returns the highest position in the set, or -1 if it is empty.
  int last() {
    return high != 0
        ? 127 - Long.numberOfLeadingZeros(high)
        : 63 - Long.numberOfLeadingZeros(low); // -1 if empty
  }
}
