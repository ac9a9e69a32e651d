package org.vexor.solana.codec;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Objects;
import org.apiguardian.api.API;

/// Reads bincode with fixed-width integers, ShortVec and varints from a memory range, without
/// allocating.
///
/// Malformed input never throws. The reader records its first failure and returns zero from then
/// on, so a parser can read straight through and check [#ok] once before using the values. It
/// borrows the memory until the next [#wrap]. Not thread-safe.
@API(status = API.Status.STABLE)
public final class WireReader extends WireCursor {
  /// Creates an empty reader, for use with [#wrap].
  public WireReader() {}

  /// Creates a reader for a whole array.
  public WireReader(byte[] bytes) {
    wrapRange(bytes);
  }

  /// Creates a reader for a range of a segment.
  ///
  /// @throws IndexOutOfBoundsException if the range is outside the segment
  public WireReader(MemorySegment segment, long offset, long lengthBytes) {
    wrapRange(segment, offset, lengthBytes);
  }

  /// Resets the reader to a whole array.
  public WireReader wrap(byte[] bytes) {
    wrapRange(bytes);
    return this;
  }

  /// Resets the reader to a range of a segment.
  ///
  /// @throws IndexOutOfBoundsException if the range is outside the segment
  public WireReader wrap(MemorySegment segment, long offset, long lengthBytes) {
    wrapRange(segment, offset, lengthBytes);
    return this;
  }

  /// Fails the reader, unless it has already failed.
  public void fail(WireFailure reason) {
    if (failure == WireFailure.NONE) {
      failure = reason;
    }
  }

  /// Returns the number of bytes read.
  public long position() {
    return position - start;
  }

  /// Returns the segment offset of the next byte.
  public long segmentOffset() {
    return position;
  }

  /// Returns the wrapped segment.
  public MemorySegment segment() {
    return segment;
  }

  /// Fails with [WireFailure#TRAILING_BYTES] unless everything was read.
  public void expectEnd() {
    if (failure == WireFailure.NONE && position != end) {
      failure = WireFailure.TRAILING_BYTES;
    }
  }

  /// Reads an unsigned byte.
  public int u8() {
    return has(1) ? segment.get(ValueLayout.JAVA_BYTE, advance(1)) & 0xff : 0;
  }

  /// Reads an unsigned 16-bit integer.
  public int u16() {
    return has(2) ? segment.get(SHORT, advance(2)) & 0xffff : 0;
  }

  /// Reads a u32 as the bits of an `int`.
  public int u32() {
    return has(4) ? segment.get(INT, advance(4)) : 0;
  }

  /// Reads a u64 as the bits of a `long`.
  public long u64() {
    return has(8) ? segment.get(LONG, advance(8)) : 0;
  }

  /// Fills `destination`, or leaves it unchanged if too few bytes remain.
  public void bytes(byte[] destination) {
    bytes(destination, 0, destination.length);
  }

  /// Copies `lengthBytes` bytes into `destination` at `offset`, or nothing if too few remain.
  ///
  /// @throws IndexOutOfBoundsException if the range is outside the array
  public void bytes(byte[] destination, int offset, int lengthBytes) {
    Objects.checkFromIndexSize(offset, lengthBytes, destination.length);
    if (has(lengthBytes)) {
      MemorySegment.copy(
          segment, ValueLayout.JAVA_BYTE, advance(lengthBytes), destination, offset, lengthBytes);
    }
  }

  /// Skips `lengthBytes` bytes and returns their segment offset, or 0 if too few remain.
  public long skip(long lengthBytes) {
    return has(lengthBytes) ? advance(lengthBytes) : 0;
  }

  /// Reads a canonical ShortVec length, 0..65535.
  public int shortVec() {
    return (int) leb128(16, 3);
  }

  /// Reads a canonical u16 varint.
  public int varintU16() {
    return (int) leb128(16, 3);
  }

  /// Reads a canonical u64 varint.
  public long varintU64() {
    return leb128(64, 10);
  }

  /// Reads the u64 length of a bincode collection. Fails if it exceeds `maximum`, or if the
  /// remaining bytes cannot hold that many elements of `minimumElementBytes`, so the result is a
  /// safe allocation size.
  public int vecLength(int minimumElementBytes, int maximum) {
    long length = u64();
    if (failure != WireFailure.NONE) {
      return 0;
    }
    if (length < 0 || length > maximum || length * minimumElementBytes > end - position) {
      failure = WireFailure.LENGTH_BEYOND_BOUND;
      return 0;
    }
    return (int) length;
  }

  /// Like [#vecLength], for a ShortVec length.
  public int shortVecLength(int minimumElementBytes, int maximum) {
    int length = shortVec();
    if (failure != WireFailure.NONE) {
      return 0;
    }
    if (length > maximum || (long) length * minimumElementBytes > end - position) {
      failure = WireFailure.LENGTH_BEYOND_BOUND;
      return 0;
    }
    return length;
  }

  /// Reads an `Option` tag, and returns whether a value follows.
  public boolean option() {
    int tag = u8();
    if (tag > 1) {
      fail(WireFailure.BAD_OPTION_TAG);
      return false;
    }
    return tag == 1;
  }

  private long leb128(int bits, int maximumBytes) {
    long value = 0;
    for (int i = 0; i < maximumBytes; i++) {
      int octet = u8();
      if (failure != WireFailure.NONE) {
        return 0;
      }
      int shift = 7 * i;
      int remainingBits = bits - shift; // bits that still fit; only the last byte has fewer than 7
      if (remainingBits < 7 && (octet & 0x7f) >>> remainingBits != 0) {
        break;
      }
      value |= (long) (octet & 0x7f) << shift;
      if ((octet & 0x80) == 0) {
        if (octet == 0 && i > 0) {
          failure = WireFailure.NOT_CANONICAL;
          return 0;
        }
        return value;
      }
    }
    failure = WireFailure.TOO_LARGE;
    return 0;
  }
}
