package org.vexor.turbine.store;

import static org.vexor.turbine.store.SegmentFormat.*;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.util.zip.CRC32C;
import org.vexor.turbine.shred.ShredLayout;

/// Iterates over the records between two offsets of a segment, skipping corrupt bytes. Not
/// thread-safe; does not close the file.
final class SegmentScan {
  private static final int READ_BYTES = 256 << 10;

  private final FileChannel file;
  private final long end;
  private final CRC32C crc = new CRC32C();
  private ByteBuffer window;

  /// The file offset of the window.
  private long windowAt;

  private long recordAt;
  private long next;
  private long intactEnd;
  private long damagedBytes;

  SegmentScan(FileChannel file, long from, long end) {
    this.file = file;
    this.end = end;
    next = from;
    intactEnd = from;
    windowAt = from;
    window = ByteBuffer.allocate(Math.clamp(end - from, 0, READ_BYTES));
    window.order(ByteOrder.LITTLE_ENDIAN).limit(0);
  }

  /// Advances to the next intact record; false if no intact record remains.
  boolean next() throws IOException {
    for (long at = next; at + RECORD_HEADER_BYTES <= end; at++) {
      if (isIntact(at)) {
        damagedBytes += at - next;
        recordAt = at;
        next = at + RECORD_HEADER_BYTES + length();
        intactEnd = next;
        return true;
      }
    }
    damagedBytes += end - next;
    next = end;
    return false;
  }

  private boolean isIntact(long at) throws IOException {
    if (!load(at, RECORD_HEADER_BYTES)) {
      return false;
    }
    int start = (int) (at - windowAt);
    int header = window.getInt(start + 4);
    int kind = header & 0xff;
    int length = header >>> 8;
    if (!isPlausible(kind, length, at) || !load(at, RECORD_HEADER_BYTES + length)) {
      return false;
    }
    start = (int) (at - windowAt);
    crc.reset();
    crc.update(window.slice(start + 4, RECORD_HEADER_BYTES - 4 + length));
    return window.getInt(start) == (int) crc.getValue();
  }

  /// Whether a record at this offset can have this length. Without the bound, each corrupt byte
  /// could cause a checksum over megabytes.
  private static boolean isPlausible(int kind, int length, long at) {
    return switch (kind) {
      case KIND_SHRED -> length <= ShredLayout.MAX_SHRED_BYTES;
      case KIND_INDEX -> length <= at / Segment.MIN_SHRED_BYTES * INDEX_ENTRY_BYTES;
      default -> false;
    };
  }

  /// Fills the window with `length` bytes from `at`; false if the range ends earlier.
  private boolean load(long at, int length) throws IOException {
    if (at + length > end) {
      return false;
    }
    if (at >= windowAt && at + length <= windowAt + window.limit()) {
      return true;
    }
    if (length > window.capacity()) {
      window = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
    }
    window.clear().limit((int) Math.min(window.capacity(), end - at));
    windowAt = at;
    while (window.hasRemaining() && file.read(window, at + window.position()) > 0) {}
    window.flip();
    return window.limit() >= length;
  }

  private int start() {
    return (int) (recordAt - windowAt);
  }

  int kind() {
    return window.get(start() + 4);
  }

  int length() {
    return window.getInt((int) (recordAt - windowAt) + 4) >>> 8;
  }

  long timeNs() {
    return window.getLong(start() + 8);
  }

  boolean isShred() {
    return kind() == KIND_SHRED && length() >= Segment.MIN_SHRED_BYTES;
  }

  /// The slot of the current record, which must be a shred.
  long slot() {
    return window.getLong(start() + RECORD_HEADER_BYTES + ShredLayout.SLOT_OFFSET);
  }

  /// A copy of the record's bytes.
  byte[] bytes() {
    byte[] copy = new byte[length()];
    window.get(start() + RECORD_HEADER_BYTES, copy);
    return copy;
  }

  long recordAt() {
    return recordAt;
  }

  /// The offset after the last intact record.
  long intactEnd() {
    return intactEnd;
  }

  /// The number of corrupt bytes skipped.
  long damagedBytes() {
    return damagedBytes;
  }
}
