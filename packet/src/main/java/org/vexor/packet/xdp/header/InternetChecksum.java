package org.vexor.packet.xdp.header;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/// The one's complement checksum of IP and UDP (RFC 1071).
///
/// A *partial sum* is a long whose carries have not been folded yet. Partial sums can be added
/// together before [#fold]. The arithmetic is modulo 65535, which allows two shortcuts: 16-bit
/// words can be added two at a time as 32-bit values, and a sum of little-endian words becomes that
/// of big-endian words when it is shifted left by eight bits.
public final class InternetChecksum {
  private static final ValueLayout.OfLong LONG =
      ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
  private static final int BLOCK_BYTES = 64;

  private InternetChecksum() {}

  /// Returns the partial sum of a range of big-endian 16-bit words. This reads eight bytes at a
  /// time, so a range that is shorter than eight bytes must be preceded by other bytes in `memory`,
  /// as a payload is by its header.
  public static long of(MemorySegment memory, long offset, int length) {
    long lowSum = 0;
    long highSum = 0;
    // The JIT compiler vectorizes this loop, whose setup would cost more than a short sum.
    int blockBytes = length & -BLOCK_BYTES;
    for (int i = 0; i < blockBytes; i += Long.BYTES) {
      long chunk = memory.get(LONG, offset + i);
      lowSum += chunk & Wire.INT_MASK;
      highSum += chunk >>> 32;
    }
    int wholeLongBytes = length & -Long.BYTES;
    for (long at = offset + blockBytes; at < offset + wholeLongBytes; at += Long.BYTES) {
      long chunk = memory.get(LONG, at);
      lowSum += chunk & Wire.INT_MASK;
      highSum += chunk >>> 32;
    }
    if (wholeLongBytes < length) {
      // Read the last eight bytes, and shift out those that were already summed.
      int overlapBits = Byte.SIZE * (Long.BYTES - (length - wholeLongBytes));
      long last = memory.get(LONG, offset + length - Long.BYTES) >>> overlapBits;
      lowSum += last & Wire.INT_MASK;
      highSum += last >>> 32;
    }
    return (lowSum + highSum) << Byte.SIZE;
  }

  /// Returns the partial sum of an IP address, given as the upper and lower 64 bits of its IPv6
  /// form. The prefix of an IPv4-mapped address is 0 modulo 65535.
  public static long ofAddress(long high, long low) {
    return (low & Wire.INT_MASK) + (low >>> 32) + (high & Wire.INT_MASK) + (high >>> 32);
  }

  /// Returns whether the UDP header before a payload has a correct checksum, or none.
  ///
  /// @param addressSum the partial sum of the source and destination addresses
  /// @param mayBeIncomplete whether to also accept the sum of only the pseudo-header, which a
  ///   sender leaves for checksum offload (CHECKSUM_PARTIAL)
  public static boolean isValidUdp(
      MemorySegment memory,
      long payloadOffset,
      int payloadBytes,
      long addressSum,
      boolean mayBeIncomplete) {
    int checksum = memory.get(Wire.SHORT, payloadOffset - Short.BYTES) & 0xffff;
    int length = Wire.UDP_BYTES + payloadBytes;
    long pseudoHeaderSum = addressSum + length + Wire.IPPROTO_UDP;
    return checksum == 0
        || (mayBeIncomplete && checksum == fold(pseudoHeaderSum))
        || fold(of(memory, payloadOffset - Wire.UDP_BYTES, length) + pseudoHeaderSum) == 0xffff;
  }

  /// Folds a partial sum to 16 bits. A header carries the complement of the result.
  public static int fold(long sum) {
    // Adding a value to itself, rotated by half its width, leaves the sum of its two halves in the
    // upper half, including the end-around carry.
    int half = (int) ((sum + Long.rotateLeft(sum, 32)) >>> 32);
    return (half + Integer.rotateLeft(half, 16)) >>> 16;
  }
}
