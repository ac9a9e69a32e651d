package org.vexor.solana.crypto;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import org.vexor.solana.Signature;

/// The checks that `verify_strict` of ed25519-dalek makes besides the equation: S is below the
/// group order, and neither R nor the key has small order. Non-canonical encodings of y are also
/// rejected: no secret key can be known for those points, and libraries disagree about them.
final class StrictRules {
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  // L = 2^252 + 27742317777372353535851937790883648493, least significant word first
  private static final long L0 = 0x5812631a5cf5d3edL;
  private static final long L1 = 0x14def9dea2f79cd6L;
  private static final long L3 = 0x1000000000000000L;

  // p = 2^255 - 19: words 1 and 2 are all ones
  private static final long P0 = 0xffffffffffffffedL;
  private static final long P3 = 0x7fffffffffffffffL;

  // y of the points of order 8, which come as a pair y and p - y
  private static final long[] ORDER_8 = {
    0x4fd84d3d706a17c7L, 0x0f67100d760b3cbaL, 0xc6cc392cfa53202aL, 0x7a03ac9277fdc74eL
  };
  private static final long[] ORDER_8_NEGATED = {
    0xb027b2c28f95e826L, 0xf098eff289f4c345L, 0x3933c6d305acdfd5L, 0x05fc536d880238b1L
  };

  private StrictRules() {}

  /// Returns whether a signature and key pass these checks.
  static boolean accepts(byte[] signature, int signatureOffset, byte[] key, int keyOffset) {
    return isScalar(signature, signatureOffset + Signature.LENGTH / 2)
        && isStrongPoint(signature, signatureOffset)
        && isStrongPoint(key, keyOffset);
  }

  /// Returns whether 32 bytes encode a number below the group order.
  static boolean isScalar(byte[] bytes, int offset) {
    long high = word(bytes, offset, 3);
    if (high != L3) {
      return Long.compareUnsigned(high, L3) < 0;
    }
    if (word(bytes, offset, 2) != 0) {
      return false;
    }
    long middle = word(bytes, offset, 1);
    if (middle != L1) {
      return Long.compareUnsigned(middle, L1) < 0;
    }
    return Long.compareUnsigned(word(bytes, offset, 0), L0) < 0;
  }

  /// Returns whether a point encoding is canonical and not of small order. Does not check that it
  /// is on the curve.
  static boolean isStrongPoint(byte[] bytes, int offset) {
    long y0 = word(bytes, offset, 0);
    long y1 = word(bytes, offset, 1);
    long y2 = word(bytes, offset, 2);
    long y3 = word(bytes, offset, 3) & P3; // without the sign of x
    if (y1 == -1 && y2 == -1 && y3 == P3) {
      return Long.compareUnsigned(y0, P0 - 1) < 0; // p - 1: order 2; above: not reduced
    }
    if (y1 == 0 && y2 == 0 && y3 == 0) {
      return Long.compareUnsigned(y0, 1) > 0; // 0: order 4; 1: the neutral element
    }
    return !matches(ORDER_8, y0, y1, y2, y3) && !matches(ORDER_8_NEGATED, y0, y1, y2, y3);
  }

  private static boolean matches(long[] y, long y0, long y1, long y2, long y3) {
    return y[0] == y0 && y[1] == y1 && y[2] == y2 && y[3] == y3;
  }

  private static long word(byte[] bytes, int offset, int index) {
    return (long) LONG.get(bytes, offset + index * Long.BYTES);
  }
}
