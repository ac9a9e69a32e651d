package org.vexor.turbine.store;

import static org.vexor.turbine.store.SegmentFormat.*;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.vexor.turbine.shred.ShredLayout;

/// One segment file and a summary of its content. One thread modifies it; any may read.
final class Segment {
  private static final String PREFIX = "segment-";
  private static final String SUFFIX = ".shreds";

  /// Slots further apart than this belong to different spans.
  private static final int MAX_SPAN_GAP = 64;

  static final int MIN_SHRED_BYTES = ShredLayout.DATA_SHRED_BYTES;

  private final Path directory;
  final long sequence;

  /// The length of the complete records, or of the sealed file.
  volatile long length = HEADER_BYTES;

  /// Whether the segment is sealed.
  volatile boolean isSealed;

  /// Why the whole segment is unreadable; empty if it is not.
  String damage = "";

  volatile long shreds;
  long newestNs;

  /// The file's modification time when it was summarized; see [SegmentCatalog].
  long modifiedNs;

  /// Pairs of first and last slot that cover all slots. Stored slots are nearly consecutive, so
  /// there is one pair, and another for each backfill or distant slot.
  volatile long[] spans = {};

  /// The in-memory index, while the file has no valid one.
  volatile @Nullable SlotIndex inMemoryIndex = new SlotIndex();

  Segment(Path directory, long sequence) {
    this.directory = directory;
    this.sequence = sequence;
  }

  Path path() {
    return directory.resolve(FileNames.of(PREFIX, sequence, SUFFIX));
  }

  /// The sequence number in a file's name; negative if the file is not a segment.
  static long sequenceOf(Path file) {
    return FileNames.number(file, PREFIX, SUFFIX);
  }

  /// Summarizes an existing file from its index, or else from its records.
  ///
  /// @throws IOException also if its format is newer than this code
  void load() throws IOException {
    try (FileChannel file = FileChannel.open(path(), StandardOpenOption.READ)) {
      long size = file.size();
      ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
      file.read(header, 0);
      if (!hasMagic(header.flip())) {
        damage = "corrupt header; the segment is skipped";
        length = size;
        isSealed = true;
        return;
      }
      if (header.getInt(8) != VERSION) {
        throw new IOException(
            "%s: has format version %d, but this release reads version %d; upgrade Vexor"
                .formatted(path(), header.getInt(8), VERSION));
      }
      Optional<Content> indexed = readIndexRecord(file, size);
      Content content = indexed.isPresent() ? indexed.get() : scanRecords(file, size);
      summarize(content.index());
      newestNs = content.newestNs();
      length = content.length();
      isSealed = indexed.isPresent();
      inMemoryIndex = isSealed ? null : content.index();
    }
  }

  /// Reads the index of a sealed segment. If it has become corrupt, rebuilds it and keeps it.
  SlotIndex readIndex() throws IOException {
    try (FileChannel file = FileChannel.open(path(), StandardOpenOption.READ)) {
      Optional<Content> indexed = readIndexRecord(file, length);
      if (indexed.isPresent()) {
        return indexed.get().index();
      }
      SlotIndex rebuilt = scanRecords(file, length).index();
      inMemoryIndex = rebuilt;
      return rebuilt;
    }
  }

  private record Content(SlotIndex index, long newestNs, long length) {}

  private static Optional<Content> readIndexRecord(FileChannel file, long size) throws IOException {
    if (size < HEADER_BYTES + RECORD_HEADER_BYTES + TRAILER_BYTES) {
      return Optional.empty();
    }
    ByteBuffer trailer = ByteBuffer.allocate(TRAILER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    file.read(trailer, size - TRAILER_BYTES);
    long indexAt = trailer.getLong(0);
    if (trailer.getLong(8) != TRAILER_MAGIC || indexAt < HEADER_BYTES || indexAt >= size) {
      return Optional.empty();
    }
    var scan = new SegmentScan(file, indexAt, size - TRAILER_BYTES);
    if (!scan.next() || scan.recordAt() != indexAt || scan.kind() != KIND_INDEX) {
      return Optional.empty();
    }
    return SlotIndex.parse(scan.bytes(), indexAt)
        .map(index -> new Content(index, scan.timeNs(), size));
  }

  private static Content scanRecords(FileChannel file, long size) throws IOException {
    var index = new SlotIndex();
    long newestNs = 0;
    var scan = new SegmentScan(file, HEADER_BYTES, size);
    while (scan.next()) {
      if (scan.isShred()) {
        boolean _ = index.add(scan.slot(), (int) scan.recordAt(), (int) scan.intactEnd());
        newestNs = Math.max(newestNs, scan.timeNs());
      }
    }
    return new Content(index, newestNs, scan.intactEnd());
  }

  /// Sets the spans and the number of shreds.
  void summarize(SlotIndex index) {
    List<SlotRange> ranges = index.all();
    long[] pairs = new long[2 * ranges.size()];
    int used = 0;
    long count = 0;
    for (SlotRange range : ranges) {
      if (used == 0 || Long.compareUnsigned(range.slot() - pairs[used - 1], MAX_SPAN_GAP) > 0) {
        pairs[used] = range.slot();
        used += 2;
      }
      pairs[used - 1] = range.slot();
      count += range.shreds();
    }
    spans = Arrays.copyOf(pairs, used);
    shreds = count;
  }

  /// Whether the segment may have a slot from `first` to `last`, without reading its index.
  boolean mayContain(long first, long last) {
    if (inMemoryIndex != null) {
      return true;
    }
    long[] pairs = spans;
    for (int i = 0; i < pairs.length; i += 2) {
      if (pairs[i] <= last && pairs[i + 1] >= first) {
        return true;
      }
    }
    return false;
  }
}
