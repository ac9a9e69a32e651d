package org.vexor.masque.capsule;

import io.netty.buffer.ByteBuf;

/// QUIC variable-length integers (RFC 9000 §16). Non-minimal encodings are accepted.
public final class Varint {
  /// The maximum value, 2^62 - 1.
  public static final long MAX = (1L << 62) - 1;

  /// Returned by [#read] and [#peek] if the integer is truncated.
  public static final long INCOMPLETE = -1;

  /// The size of the longest encoding.
  public static final int MAX_BYTES = 8;

  private static final int ONE_BYTE_MAX = 63;
  private static final int TWO_BYTES_MAX = 16_383;
  private static final int FOUR_BYTES_MAX = (1 << 30) - 1;

  private Varint() {}

  /// The size of the shortest encoding of `value`.
  ///
  /// @throws IllegalArgumentException if it is negative or above [#MAX]
  public static int length(long value) {
    if (value < 0 || value > MAX) {
      throw new IllegalArgumentException("varint " + value + " is not between 0 and 2^62 - 1");
    }
    if (value <= ONE_BYTE_MAX) {
      return 1;
    }
    if (value <= TWO_BYTES_MAX) {
      return 2;
    }
    return value <= FOUR_BYTES_MAX ? 4 : MAX_BYTES;
  }

  /// Writes the shortest encoding of `value`. The two most significant bits of the first byte give
  /// the encoding's length.
  ///
  /// @throws IllegalArgumentException if `value` is negative or above [#MAX]
  public static void write(ByteBuf out, long value) {
    switch (length(value)) {
      case 1 -> out.writeByte((int) value);
      case 2 -> out.writeShort((int) (value | 0x4000));
      case 4 -> out.writeInt((int) (value | 0x8000_0000L));
      default -> out.writeLong(value | 0xc000_0000_0000_0000L);
    }
  }

  /// Returns the length in bytes of the encoded integer that starts with `firstByte`.
  public static int lengthOfForm(int firstByte) {
    return 1 << ((firstByte & 0xff) >>> 6);
  }

  /// Reads an integer, or returns [#INCOMPLETE] without consuming anything.
  public static long read(ByteBuf in) {
    long value = peek(in, in.readerIndex());
    if (value != INCOMPLETE) {
      in.skipBytes(lengthOfForm(in.getByte(in.readerIndex())));
    }
    return value;
  }

  /// Returns the integer at `index` without consuming it, or [#INCOMPLETE] if it extends past the
  /// readable bytes.
  public static long peek(ByteBuf in, int index) {
    if (index >= in.writerIndex()) {
      return INCOMPLETE;
    }
    int length = lengthOfForm(in.getByte(index));
    if (in.writerIndex() - index < length) {
      return INCOMPLETE;
    }
    return switch (length) {
      case 1 -> in.getByte(index) & ONE_BYTE_MAX;
      case 2 -> in.getShort(index) & TWO_BYTES_MAX;
      case 4 -> in.getInt(index) & FOUR_BYTES_MAX;
      default -> in.getLong(index) & MAX;
    };
  }
}
