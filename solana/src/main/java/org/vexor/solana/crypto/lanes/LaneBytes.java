package org.vexor.solana.crypto.lanes;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.math.BigInteger;
import java.nio.ByteOrder;

/// Converts single lanes of a [FieldLanes] element to and from four little-endian 64-bit words.
final class LaneBytes {
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  static final int WORDS = 4;

  private LaneBytes() {}

  static long word(byte[] bytes, int offset, int index) {
    return (long) LONG.get(bytes, offset + index * Long.BYTES);
  }

  /// Sets a lane from 32 bytes, ignoring the top bit.
  static void set(long[] number, int lane, byte[] bytes, int offset) {
    set(
        number,
        lane,
        word(bytes, offset, 0),
        word(bytes, offset, 1),
        word(bytes, offset, 2),
        word(bytes, offset, 3));
  }

  /// Returns an element with `value` in every lane.
  static long[] constant(BigInteger value) {
    long[] number = FieldLanes.zero();
    for (int lane = 0; lane < FieldLanes.WIDTH; lane++) {
      set(
          number,
          lane,
          value.longValue(),
          value.shiftRight(64).longValue(),
          value.shiftRight(128).longValue(),
          value.shiftRight(192).longValue());
    }
    return number;
  }

  // The limbs start at bits 0, 26, 51, 77, 102, 128, 153, 179, 204 and 230.
  private static void set(long[] number, int lane, long w0, long w1, long w2, long w3) {
    int width = FieldLanes.WIDTH;
    number[lane] = w0 & FieldLanes.MASK_26;
    number[lane + width] = (w0 >>> 26) & FieldLanes.MASK_25;
    number[lane + 2 * width] = ((w0 >>> 51) | (w1 << 13)) & FieldLanes.MASK_26;
    number[lane + 3 * width] = (w1 >>> 13) & FieldLanes.MASK_25;
    number[lane + 4 * width] = (w1 >>> 38) & FieldLanes.MASK_26;
    number[lane + 5 * width] = w2 & FieldLanes.MASK_25;
    number[lane + 6 * width] = (w2 >>> 25) & FieldLanes.MASK_26;
    number[lane + 7 * width] = ((w2 >>> 51) | (w3 << 13)) & FieldLanes.MASK_25;
    number[lane + 8 * width] = (w3 >>> 12) & FieldLanes.MASK_26;
    number[lane + 9 * width] = (w3 >>> 38) & FieldLanes.MASK_25;
  }

  /// Fully reduces a lane of a tight or loose element, and writes it to `words`.
  static void canonical(long[] number, int lane, long[] words) {
    long overflow = carry(number, lane, 0);
    while (overflow > 0) {
      overflow = carry(number, lane, 19 * overflow);
    }
    // Now below 2^255. It is at least the prime if adding 19 overflows 255 bits.
    if (!isBelowPrime(number, lane)) {
      carry(number, lane, 19);
    }
    int width = FieldLanes.WIDTH;
    words[0] = number[lane] | (number[lane + width] << 26) | (number[lane + 2 * width] << 51);
    words[1] =
        (number[lane + 2 * width] >>> 13)
            | (number[lane + 3 * width] << 13)
            | (number[lane + 4 * width] << 38);
    words[2] =
        number[lane + 5 * width]
            | (number[lane + 6 * width] << 25)
            | (number[lane + 7 * width] << 51);
    words[3] =
        (number[lane + 7 * width] >>> 13)
            | (number[lane + 8 * width] << 12)
            | (number[lane + 9 * width] << 38);
  }

  /// Adds `add`, propagates the carries, and returns the overflow above 2^255.
  private static long carry(long[] number, int lane, long add) {
    long carry = add;
    for (int limb = 0; limb < FieldLanes.LIMBS; limb++) {
      int at = limb * FieldLanes.WIDTH + lane;
      int bits = 26 - (limb & 1);
      long sum = number[at] + carry;
      carry = sum >>> bits;
      number[at] = sum & ((1L << bits) - 1);
    }
    return carry;
  }

  private static boolean isBelowPrime(long[] number, int lane) {
    long carry = 19;
    for (int limb = 0; limb < FieldLanes.LIMBS; limb++) {
      carry = (number[limb * FieldLanes.WIDTH + lane] + carry) >>> (26 - (limb & 1));
    }
    return carry == 0;
  }
}
