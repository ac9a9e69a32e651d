package org.vexor.linux.netlink;

import java.util.Arrays;

/// An open-addressing hash map from a tag and an IP address to a non-negative `long`. Once it is
/// filled, any thread may read it. Lookups do not allocate.
final class AddressTable {
  /// Returned by [#get] for a missing key.
  static final long ABSENT = -1;

  private final int[] tags;
  private final long[] highs;
  private final long[] lows;
  private final long[] values;
  private final int mask;

  /// @param expected the maximum number of entries; the table does not grow
  AddressTable(int expected) {
    // Keep the load factor below one half, so that probes stay short.
    int size = Math.max(Integer.highestOneBit(Math.max(expected, 1)) * 4, 4);
    tags = new int[size];
    highs = new long[size];
    lows = new long[size];
    values = new long[size];
    Arrays.fill(values, ABSENT);
    mask = size - 1;
  }

  /// Inserts or replaces an entry.
  void put(int tag, long high, long low, long value) {
    int slot = slot(tag, high, low);
    tags[slot] = tag;
    highs[slot] = high;
    lows[slot] = low;
    values[slot] = value;
  }

  /// Returns the value for a key, or [#ABSENT].
  long get(int tag, long high, long low) {
    return values[slot(tag, high, low)];
  }

  /// Returns whether both tables have the same entries in the same slots.
  boolean isSameAs(AddressTable other) {
    return Arrays.equals(tags, other.tags)
        && Arrays.equals(highs, other.highs)
        && Arrays.equals(lows, other.lows)
        && Arrays.equals(values, other.values);
  }

  private int slot(int tag, long high, long low) {
    // Multiplicative hashing: the high bits depend on all lower ones.
    long hash = (low ^ tag) * 0x9E37_79B9_7F4A_7C15L;
    hash = (hash ^ (hash >>> 32) ^ high) * 0xC2B2_AE3D_27D4_EB4FL;
    int slot = (int) (hash >>> 32) & mask;
    while (values[slot] != ABSENT
        && (lows[slot] != low || highs[slot] != high || tags[slot] != tag)) {
      slot = (slot + 1) & mask;
    }
    return slot;
  }
}
