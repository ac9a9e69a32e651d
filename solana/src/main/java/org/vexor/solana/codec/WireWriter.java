package org.vexor.solana.codec;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Objects;
import org.apiguardian.api.API;

/// Writes bincode with fixed-width integers, ShortVec and varints to a memory range, without
/// allocating.
///
/// A write past the end fails the writer with [WireFailure#PAST_END] and later writes do nothing,
/// so the caller checks [#ok] once at the end. A value that cannot be encoded throws. Not
/// thread-safe.
@API(status = API.Status.STABLE)
public final class WireWriter extends WireCursor {
  /// Creates a writer without space, for use with [#wrap].
  public WireWriter() {}

  /// Creates a writer for a whole array.
  public WireWriter(byte[] bytes) {
    wrapRange(bytes);
  }

  /// Creates a writer for a range of a segment.
  ///
  /// @throws IndexOutOfBoundsException if the range is outside the segment
  public WireWriter(MemorySegment segment, long offset, long lengthBytes) {
    wrapRange(segment, offset, lengthBytes);
  }

  /// Resets the writer to a whole array.
  public WireWriter wrap(byte[] bytes) {
    wrapRange(bytes);
    return this;
  }

  /// Resets the writer to a range of a segment.
  ///
  /// @throws IndexOutOfBoundsException if the range is outside the segment
  public WireWriter wrap(MemorySegment segment, long offset, long lengthBytes) {
    wrapRange(segment, offset, lengthBytes);
    return this;
  }

  /// Returns the number of bytes written.
  public int length() {
    return (int) (position - start);
  }

  /// Returns a copy of the bytes written.
  ///
  /// @throws IllegalStateException if a write did not fit
  public byte[] toByteArray() {
    if (failure != WireFailure.NONE) {
      throw new IllegalStateException(
          "buffer overflow after "
              + length()
              + " of "
              + (end - start)
              + " bytes; use a larger buffer");
    }
    return segment.asSlice(start, position - start).toArray(ValueLayout.JAVA_BYTE);
  }

  /// Writes the low 8 bits of `value`.
  public WireWriter u8(int value) {
    if (has(1)) {
      segment.set(ValueLayout.JAVA_BYTE, advance(1), (byte) value);
    }
    return this;
  }

  /// Writes the low 16 bits of `value`.
  public WireWriter u16(int value) {
    if (has(2)) {
      segment.set(SHORT, advance(2), (short) value);
    }
    return this;
  }

  /// Writes 32 bits.
  public WireWriter u32(int value) {
    if (has(4)) {
      segment.set(INT, advance(4), value);
    }
    return this;
  }

  /// Writes 64 bits.
  public WireWriter u64(long value) {
    if (has(8)) {
      segment.set(LONG, advance(8), value);
    }
    return this;
  }

  /// Writes all of `source`.
  public WireWriter bytes(byte[] source) {
    return bytes(source, 0, source.length);
  }

  /// Writes `lengthBytes` bytes of `source` from `offset`.
  ///
  /// @throws IndexOutOfBoundsException when the source range is outside of the array
  public WireWriter bytes(byte[] source, int offset, int lengthBytes) {
    Objects.checkFromIndexSize(offset, lengthBytes, source.length);
    if (has(lengthBytes)) {
      MemorySegment.copy(
          source, offset, segment, ValueLayout.JAVA_BYTE, advance(lengthBytes), lengthBytes);
    }
    return this;
  }

  /// Writes `lengthBytes` bytes of `source` from `offset`.
  ///
  /// @throws IndexOutOfBoundsException when the source range is outside of the segment
  public WireWriter bytes(MemorySegment source, long offset, long lengthBytes) {
    Objects.checkFromIndexSize(offset, lengthBytes, source.byteSize());
    if (has(lengthBytes)) {
      MemorySegment.copy(source, offset, segment, advance(lengthBytes), lengthBytes);
    }
    return this;
  }

  /// Writes a ShortVec length.
  ///
  /// @throws IllegalArgumentException when it is not within 0..65535
  public WireWriter shortVec(int length) {
    requireU16(length, "ShortVec length");
    return leb128(length);
  }

  /// Writes a varint of a u16.
  ///
  /// @throws IllegalArgumentException when it is not within 0..65535
  public WireWriter varintU16(int value) {
    requireU16(value, "u16 varint");
    return leb128(value);
  }

  /// Writes a varint of `value`, treated as unsigned.
  public WireWriter varintU64(long value) {
    return leb128(value);
  }

  /// Writes the u64 length of a bincode collection.
  ///
  /// @throws IllegalArgumentException when it is negative
  public WireWriter vecLength(int length) {
    if (length < 0) {
      throw new IllegalArgumentException("a collection cannot have " + length + " elements");
    }
    return u64(length);
  }

  /// Writes an `Option` tag.
  public WireWriter option(boolean present) {
    return u8(present ? 1 : 0);
  }

  /// Returns the encoded size of a varint or ShortVec length, 1 to 10 bytes.
  public static int varintLength(long value) {
    return Math.max(1, (Long.SIZE - Long.numberOfLeadingZeros(value) + 6) / 7);
  }

  @Override
  public String toString() {
    return "WireWriter[" + length() + " of " + (end - start) + " bytes, " + failure + "]";
  }

  private static void requireU16(int value, String what) {
    if (value < 0 || value > 0xffff) {
      throw new IllegalArgumentException(what + " must be within 0..65535, is " + value);
    }
  }

  private WireWriter leb128(long value) {
    if (has(varintLength(value))) {
      long rest = value;
      while ((rest & ~0x7fL) != 0) {
        segment.set(ValueLayout.JAVA_BYTE, advance(1), (byte) (rest | 0x80));
        rest >>>= 7;
      }
      segment.set(ValueLayout.JAVA_BYTE, advance(1), (byte) rest);
    }
    return this;
  }
}
