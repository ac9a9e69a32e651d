package org.vexor.turbine.store;

import static org.vexor.turbine.store.SegmentFormat.*;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.util.zip.CRC32C;
import org.vexor.turbine.shred.ShredLayout;

/// Iterates over the records between two offsets of a segment file, skipping corrupt bytes. The
/// accessors describe the record that [#next()] found. See [SegmentFormat] for the layout. Not
/// thread-safe; does not close the file.
final class SegmentScan {
  private static final int READ_BYTES = 256 << 10;

  private final FileChannel file;
  private final long end;
  private final CRC32C crc = new CRC32C();
  private ByteBuffer window;

  /// The file offset of the bytes that are buffered in `window`.
  private long windowOffset;

  private long recordOffset;
  private long next;
  private long intactEnd;
  private long damagedBytes;

  SegmentScan(FileChannel file, long from, long end) {
    this.file = file;
    this.end = end;
    next = from;
    intactEnd = from;
    windowOffset = from;
    window = ByteBuffer.allocate(Math.clamp(end - from, 0, READ_BYTES));
    window.order(ByteOrder.LITTLE_ENDIAN).limit(0);
  }

  /// Advances to the next record with a valid checksum, or returns false if there is none.
  boolean next() throws IOException {
    for (long offset = next; offset + RECORD_HEADER_BYTES <= end; offset++) {
      if (isIntact(offset)) {
        damagedBytes += offset - next;
        recordOffset = offset;
        next = offset + RECORD_HEADER_BYTES + length();
        intactEnd = next;
        return true;
      }
    }
    damagedBytes += end - next;
    next = end;
    return false;
  }

  private boolean isIntact(long offset) throws IOException {
    if (!load(offset, RECORD_HEADER_BYTES)) {
      return false;
    }
    int start = (int) (offset - windowOffset);
    int header = window.getInt(start + 4);
    int kind = header & 0xff;
    int length = header >>> 8;
    if (!isPlausible(kind, length, offset) || !load(offset, RECORD_HEADER_BYTES + length)) {
      return false;
    }
    start = (int) (offset - windowOffset);
    crc.reset();
    crc.update(window.slice(start + 4, RECORD_HEADER_BYTES - 4 + length));
    return window.getInt(start) == (int) crc.getValue();
  }

  /// Returns whether a record at this offset can have this kind and length. An index has at most
  /// one entry per shred that precedes it. Without these bounds, each corrupt byte could cause a
  /// checksum over megabytes.
  private static boolean isPlausible(int kind, int length, long offset) {
    return switch (kind) {
      case KIND_SHRED -> length <= ShredLayout.MAX_SHRED_BYTES;
      case KIND_INDEX -> length <= offset / Segment.MIN_SHRED_BYTES * INDEX_ENTRY_BYTES;
      default -> false;
    };
  }

  /// Ensures that `window` holds the `length` bytes at `offset`. Returns false if the scanned range
  /// or the file ends before them.
  private boolean load(long offset, int length) throws IOException {
    if (offset + length > end) {
      return false;
    }
    if (offset >= windowOffset && offset + length <= windowOffset + window.limit()) {
      return true;
    }
    if (length > window.capacity()) {
      window = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
    }
    window.clear().limit((int) Math.min(window.capacity(), end - offset));
    windowOffset = offset;
    while (window.hasRemaining() && file.read(window, offset + window.position()) > 0) {}
    window.flip();
    return window.limit() >= length;
  }

  private int start() {
    return (int) (recordOffset - windowOffset);
  }

  int kind() {
    return window.get(start() + 4);
  }

  int length() {
    return window.getInt((int) (recordOffset - windowOffset) + 4) >>> 8;
  }

  long timeNs() {
    return window.getLong(start() + 8);
  }

  boolean isShred() {
    return kind() == KIND_SHRED && length() >= Segment.MIN_SHRED_BYTES;
  }

  /// Returns the slot of the current record, which must be a shred.
  long slot() {
    return window.getLong(start() + RECORD_HEADER_BYTES + ShredLayout.SLOT_OFFSET);
  }

  /// Returns a copy of the current record's body.
  byte[] bytes() {
    byte[] copy = new byte[length()];
    window.get(start() + RECORD_HEADER_BYTES, copy);
    return copy;
  }

  long recordOffset() {
    return recordOffset;
  }

  /// Returns the file offset after the last valid record found so far.
  long intactEnd() {
    return intactEnd;
  }

  /// Returns the number of corrupt bytes skipped so far.
  long damagedBytes() {
    return damagedBytes;
  }
}
