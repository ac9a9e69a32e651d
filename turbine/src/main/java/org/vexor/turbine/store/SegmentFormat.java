package org.vexor.turbine.store;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/// The layout of a segment, which is a file in which a ledger stores shreds. All numbers are
/// little-endian. Future releases must remain able to read version 1.
///
/// ```
/// header   "VEXSHRED", u32 version, u32 0, u64 sequence, u64 0
/// record   u32 CRC-32C of the rest, u8 kind, u24 body length, u64 Unix nanoseconds, body
/// trailer  u64 offset of the index record, "VEXINDEX"
/// ```
///
/// The body of a kind 1 record is a shred. Kind 2 is the index, which is written as the last record
/// when the segment is sealed, and is followed by the trailer. For each slot the index holds: u64
/// slot, u32 offset of the slot's first record, u32 offset after its last record, u32 number of
/// shreds, u32 0.
final class SegmentFormat {
  static final int VERSION = 1;
  static final int HEADER_BYTES = 32;
  static final int RECORD_HEADER_BYTES = 16;
  static final int TRAILER_BYTES = 16;
  static final int INDEX_ENTRY_BYTES = 24;

  static final int KIND_SHRED = 1;
  static final int KIND_INDEX = 2;

  private static final long MAGIC = magic("VEXSHRED");
  static final long TRAILER_MAGIC = magic("VEXINDEX");

  private SegmentFormat() {}

  private static long magic(String text) {
    long value = 0;
    for (int i = text.length() - 1; i >= 0; i--) {
      value = value << 8 | text.charAt(i);
    }
    return value;
  }

  static ByteBuffer header(long sequence) {
    return ByteBuffer.allocate(HEADER_BYTES)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putLong(MAGIC)
        .putInt(VERSION)
        .putInt(0)
        .putLong(sequence)
        .putLong(0)
        .flip();
  }

  /// Returns whether a header has the magic number of a segment, of any version.
  static boolean hasMagic(ByteBuffer header) {
    return header.limit() == HEADER_BYTES && header.getLong(0) == MAGIC;
  }

  /// Writes a record at the buffer's position. The buffer must have enough space.
  static void putRecord(
      ByteBuffer buffer, CRC32C crc, int kind, long timeNs, byte[] bytes, int offset, int length) {
    int recordStart = buffer.position();
    buffer.putInt(0).putInt(kind | length << 8).putLong(timeNs).put(bytes, offset, length);
    crc.reset();
    crc.update(
        buffer.slice(recordStart + Integer.BYTES, buffer.position() - recordStart - Integer.BYTES));
    buffer.putInt(recordStart, (int) crc.getValue());
  }
}
