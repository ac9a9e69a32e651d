package org.vexor.turbine.store;

import static org.vexor.turbine.store.SegmentFormat.*;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.vexor.turbine.shred.ShredLayout;

/// One file of a store and what is known of its content. Guarded by the [Segments] it is in.
final class Segment {
  private static final String PREFIX = "segment-";
  private static final String SUFFIX = ".shreds";

  static final int MIN_SHRED_BYTES = ShredLayout.DATA_SHRED_BYTES;

  final Path path;
  final long sequence;

  /// What is known to be whole; more may be being written.
  long length;

  /// Nothing is written behind what is there.
  boolean isFull;

  /// Why nothing in it can be read; empty if it can.
  String damage = "";

  long shreds;
  long newestNs;
  final NavigableMap<Long, SlotRange> slots = new TreeMap<>();

  Segment(Path folder, long sequence) {
    this.path = folder.resolve("%s%016d%s".formatted(PREFIX, sequence, SUFFIX));
    this.sequence = sequence;
    length = HEADER_BYTES;
  }

  /// The sequence number in a file's name; negative if it is no segment.
  static long sequenceOf(Path file) {
    String name = file.getFileName().toString();
    return name.matches(PREFIX + "[0-9]{16}\\" + SUFFIX)
        ? Long.parseLong(name.substring(PREFIX.length(), PREFIX.length() + 16))
        : -1;
  }

  /// Learns what an existing file holds: from its index, or record by record.
  ///
  /// @throws IOException also when its format is newer than this code
  void load() throws IOException {
    try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ)) {
      long size = file.size();
      ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
      file.read(header, 0);
      if (!isOurs(header.flip())) {
        damage = "corrupt header; the segment is skipped";
        length = size;
        isFull = true;
      } else if (header.getInt(8) != VERSION) {
        throw new IOException(
            "%s: has format version %d, but this release reads version %d; upgrade Vexor"
                .formatted(path, header.getInt(8), VERSION));
      } else if (!loadIndex(file, size)) {
        loadRecords(file, size);
      }
    }
  }

  private boolean loadIndex(FileChannel file, long size) throws IOException {
    if (size < HEADER_BYTES + RECORD_HEADER_BYTES + TRAILER_BYTES) {
      return false;
    }
    ByteBuffer trailer = ByteBuffer.allocate(TRAILER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    file.read(trailer, size - TRAILER_BYTES);
    long indexAt = trailer.getLong(0);
    if (trailer.getLong(8) != TRAILER_MAGIC || indexAt < HEADER_BYTES || indexAt >= size) {
      return false;
    }
    SegmentScan scan = new SegmentScan(file, indexAt, size - TRAILER_BYTES);
    if (!scan.next() || scan.recordAt() != indexAt || scan.kind() != KIND_INDEX) {
      return false;
    }
    ByteBuffer index = ByteBuffer.wrap(scan.bytes()).order(ByteOrder.LITTLE_ENDIAN);
    while (index.remaining() >= INDEX_ENTRY_BYTES) {
      SlotRange range =
          new SlotRange(index.getLong(), index.getInt(), index.getInt(), index.getInt());
      index.getInt();
      if (range.first() < HEADER_BYTES || range.end() < range.first() || range.end() > indexAt) {
        slots.clear();
        shreds = 0;
        return false;
      }
      slots.put(range.slot(), range);
      shreds += range.shreds();
    }
    newestNs = scan.timeNs();
    length = size;
    isFull = true;
    return true;
  }

  private void loadRecords(FileChannel file, long size) throws IOException {
    SegmentScan scan = new SegmentScan(file, HEADER_BYTES, size);
    while (scan.next()) {
      if (scan.kind() == KIND_SHRED && scan.length() >= MIN_SHRED_BYTES) {
        note(scan.longAt(ShredLayout.SLOT_OFFSET), (int) scan.recordAt(), scan.length());
        newestNs = Math.max(newestNs, scan.timeNs());
      }
    }
    length = scan.wholeEnd();
  }

  /// A shred of a slot lies at an offset.
  void note(long slot, int recordAt, int shredBytes) {
    int end = recordAt + RECORD_HEADER_BYTES + shredBytes;
    slots.merge(slot, new SlotRange(slot, recordAt, end, 1), (known, one) -> known.with(end));
    shreds++;
  }

  /// The bytes of the index record.
  byte[] index() {
    ByteBuffer index =
        ByteBuffer.allocate(slots.size() * INDEX_ENTRY_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    for (SlotRange range : slots.values()) {
      index.putLong(range.slot()).putInt(range.first()).putInt(range.end());
      index.putInt(range.shreds()).putInt(0);
    }
    return index.array();
  }
}
