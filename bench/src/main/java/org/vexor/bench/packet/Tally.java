package org.vexor.bench.packet;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import org.vexor.linux.MappedMemory;
import org.vexor.packet.Datagram;

/// Counts received packets and bytes, and distinct and repeated sequence numbers. Not thread-safe.
final class Tally {
  static final ValueLayout.OfLong SEQUENCE =
      ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

  /// A sequence number and a send time.
  static final int STAMP_BYTES = 16;

  private static final long SEQUENCE_LIMIT = 1L << 30;

  /// One bit per sequence number.
  private final MemorySegment seen = MappedMemory.mapOnDemand(Arena.ofAuto(), SEQUENCE_LIMIT / 8);

  private long packets;
  private long bytes;
  private long distinct;
  private long repeated;
  private long bad;
  private long highest;

  void add(Datagram datagram) {
    packets++;
    bytes += datagram.length();
    if (datagram.length() < STAMP_BYTES) {
      bad++;
      return;
    }
    long number = datagram.segment().get(SEQUENCE, datagram.offset());
    if (number < 0 || number >= SEQUENCE_LIMIT) {
      bad++;
      return;
    }
    highest = Math.max(highest, number);
    byte bits = seen.get(ValueLayout.JAVA_BYTE, number >>> 3);
    int bit = 1 << (number & 7);
    if ((bits & bit) == 0) {
      seen.set(ValueLayout.JAVA_BYTE, number >>> 3, (byte) (bits | bit));
      distinct++;
    } else {
      repeated++;
    }
  }

  long packets() {
    return packets;
  }

  long bytes() {
    return bytes;
  }

  /// Clears the counters and the set of sequence numbers.
  void reset() {
    packets = 0;
    bytes = 0;
    distinct = 0;
    repeated = 0;
    bad = 0;
    seen.asSlice(0, highest / 8 + 1).fill((byte) 0);
  }

  String json() {
    return ",\"distinct\":" + distinct + ",\"repeat\":" + repeated + ",\"bad\":" + bad;
  }
}
