package org.vexor.packet.xdp.header;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/// The one's complement checksum of IP and UDP (RFC 1071).
///
/// Partial sums are unfolded longs, which can be added together before [#fold]. Modulo 65535,
/// 16-bit words can be summed in 32-bit groups, and swapping their bytes is a shift by eight.
final class InternetChecksum {
  private static final ValueLayout.OfLong LONG =
      ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

  private InternetChecksum() {}

  /// Returns the partial sum of a range of big-endian words. A range shorter than eight bytes must
  /// be preceded by other bytes in `memory`, as a payload is by its header.
  static long of(MemorySegment memory, long offset, int length) {
    long even = 0;
    long odd = 0;
    int whole = length & -Long.BYTES;
    for (int i = 0; i < whole; i += Long.BYTES) {
      long word = memory.get(LONG, offset + i);
      even += word & Wire.INT_MASK;
      odd += word >>> 32;
    }
    if (whole < length) {
      // Read the last eight bytes, and shift out those that were already summed.
      int overlapBits = Byte.SIZE * (Long.BYTES - (length - whole));
      long last = memory.get(LONG, offset + length - Long.BYTES) >>> overlapBits;
      even += last & Wire.INT_MASK;
      odd += last >>> 32;
    }
    return (even + odd) << Byte.SIZE;
  }

  /// Returns the partial sum of the wire form of an address that is encoded as in
  /// [org.vexor.packet.Endpoint].
  static long ofAddress(boolean ipv4, long high, long low) {
    long lower = low & Wire.INT_MASK;
    return ipv4 ? lower : lower + (low >>> 32) + (high & Wire.INT_MASK) + (high >>> 32);
  }

  /// Folds a partial sum to 16 bits. A header carries the complement of the result.
  static int fold(long sum) {
    // Adding the rotated value sums both halves, with the end-around carry, in the upper half.
    int half = (int) ((sum + Long.rotateLeft(sum, 32)) >>> 32);
    return (half + Integer.rotateLeft(half, 16)) >>> 16;
  }
}
