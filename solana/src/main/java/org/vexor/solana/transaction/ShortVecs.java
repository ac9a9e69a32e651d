package org.vexor.solana.transaction;

/// Reads ShortVec (compact-u16) lengths from an array, for parsers that keep their position in a
/// local variable.
///
/// Only the canonical encoding is accepted, so [#size] of the value is the number of bytes
/// consumed.
final class ShortVecs {
  private static final int TRUNCATED = -1;
  private static final int NOT_CANONICAL = -2;
  private static final int TOO_LARGE = -3;

  private ShortVecs() {}

  /// Returns the length at `at`, or a negative error code for [#refusal]. `at` may exceed `limit`.
  static int read(byte[] bytes, int at, int limit) {
    if (at >= limit) {
      return TRUNCATED;
    }
    int first = bytes[at];
    return first >= 0 ? first : readMultiByte(bytes, at, limit);
  }

  private static int readMultiByte(byte[] bytes, int at, int limit) {
    if (limit - at < 2) {
      return TRUNCATED;
    }
    int value = bytes[at] & 0x7f;
    int second = bytes[at + 1];
    if (second >= 0) {
      return second == 0 ? NOT_CANONICAL : value | (second << 7);
    }
    if (limit - at < 3) {
      return TRUNCATED;
    }
    value |= (second & 0x7f) << 7;
    int third = bytes[at + 2];
    if (third == 0) {
      return NOT_CANONICAL;
    }
    return third < 0 || third > 3 ? TOO_LARGE : value | (third << 14);
  }

  /// Returns the encoded size of a length, in bytes.
  static int size(int length) {
    return length < 0x80 ? 1 : length < 0x4000 ? 2 : 3;
  }

  static TransactionRefusal refusal(int errorCode) {
    return switch (errorCode) {
      case TRUNCATED -> TransactionRefusal.TRUNCATED;
      case NOT_CANONICAL -> TransactionRefusal.LENGTH_NOT_CANONICAL;
      case TOO_LARGE -> TransactionRefusal.LENGTH_TOO_LARGE;
      default -> throw new IllegalArgumentException(errorCode + " is a length, not a failure");
    };
  }
}
