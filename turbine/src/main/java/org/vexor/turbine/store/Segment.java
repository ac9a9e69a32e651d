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

/// One of the files in which a ledger stores shreds, with a summary of its content. A segment is
/// appended to until it is sealed, which writes an index of its slots at the end of the file. One
/// thread modifies this object, and other threads may read it concurrently.
final class Segment {
  private static final String PREFIX = "segment-";
  private static final String SUFFIX = ".shreds";

  /// Stored slots that are further apart than this start a new range in [#spans].
  private static final int MAX_SPAN_GAP = 64;

  static final int MIN_SHRED_BYTES = ShredLayout.DATA_SHRED_BYTES;

  private final Path directory;
  final long sequence;

  /// The file offset at which the last complete record ends or, once sealed, the file's size.
  volatile long length = HEADER_BYTES;

  /// Whether the segment is closed for writing.
  volatile boolean isSealed;

  /// Whether the file's magic number is wrong. Its records are read anyway: they have checksums.
  boolean hasCorruptHeader;

  volatile long shredCount;

  /// The arrival time of the newest shred, in nanoseconds since the Unix epoch.
  long newestNs;

  /// The file's modification time when it was summarized; see [SegmentCatalog].
  long modifiedNs;

  /// The ranges that contain all stored slots, as pairs of first and last slot. Stored slots are
  /// nearly consecutive, so there is usually one range. Older slots that were fetched later, and
  /// slots far from the others, add further ranges.
  volatile long[] spans = {};

  /// The index of the segment's slots while the file does not hold a valid one; otherwise null.
  volatile @Nullable SlotIndex inMemoryIndex = new SlotIndex();

  Segment(Path directory, long sequence) {
    this.directory = directory;
    this.sequence = sequence;
  }

  Path path() {
    return directory.resolve(FileNames.of(PREFIX, sequence, SUFFIX));
  }

  /// Returns the sequence number in a file's name, or -1 if the file is not a segment.
  static long sequenceOf(Path file) {
    return FileNames.number(file, PREFIX, SUFFIX);
  }

  /// Summarizes an existing file from its index, or else from its records.
  ///
  /// @throws IOException if the file cannot be read, or has another format version
  void load() throws IOException {
    try (FileChannel file = FileChannel.open(path(), StandardOpenOption.READ)) {
      long size = file.size();
      ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
      file.read(header, 0);
      hasCorruptHeader = !hasMagic(header.flip());
      if (!hasCorruptHeader && header.getInt(8) != VERSION) {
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

  /// Rewrites the file's header if it is corrupt.
  void repairHeader() throws IOException {
    if (hasCorruptHeader) {
      try (FileChannel file = FileChannel.open(path(), StandardOpenOption.WRITE)) {
        file.write(header(sequence), 0);
      }
      hasCorruptHeader = false;
    }
  }

  /// Reads the index of a sealed segment. If the index is corrupt, rebuilds it from the records and
  /// keeps the result in [#inMemoryIndex].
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
    long indexOffset = trailer.getLong(0);
    if (trailer.getLong(8) != TRAILER_MAGIC || indexOffset < HEADER_BYTES || indexOffset >= size) {
      return Optional.empty();
    }
    var scan = new SegmentScan(file, indexOffset, size - TRAILER_BYTES);
    if (!scan.next() || scan.recordOffset() != indexOffset || scan.kind() != KIND_INDEX) {
      return Optional.empty();
    }
    return SlotIndex.parse(scan.bytes(), indexOffset)
        .map(index -> new Content(index, scan.timeNs(), size));
  }

  private static Content scanRecords(FileChannel file, long size) throws IOException {
    var index = new SlotIndex();
    long newestNs = 0;
    var scan = new SegmentScan(file, HEADER_BYTES, size);
    while (scan.next()) {
      if (scan.isShred()) {
        boolean _ = index.add(scan.slot(), (int) scan.recordOffset(), (int) scan.intactEnd());
        newestNs = Math.max(newestNs, scan.timeNs());
      }
    }
    return new Content(index, newestNs, scan.intactEnd());
  }

  /// Computes [#spans] and the number of shreds from the segment's index.
  void summarize(SlotIndex index) {
    List<SlotRange> ranges = index.all();
    long[] pairs = new long[2 * ranges.size()];
    int pairsLength = 0;
    long count = 0;
    for (SlotRange range : ranges) {
      if (pairsLength == 0
          || Long.compareUnsigned(range.slot() - pairs[pairsLength - 1], MAX_SPAN_GAP) > 0) {
        pairs[pairsLength] = range.slot();
        pairsLength += 2;
      }
      pairs[pairsLength - 1] = range.slot();
      count += range.shreds();
    }
    spans = Arrays.copyOf(pairs, pairsLength);
    shredCount = count;
  }

  /// Returns whether the segment may contain a slot from `first` to `last`, inclusive. Does not
  /// read from disk.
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
