package org.vexor.turbine.store;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.vexor.base.DurableFile;
import org.vexor.base.StoredFiles;
import org.vexor.solana.Hash;
import org.vexor.solana.certificate.BlockRef;

/// Reads and writes the files of a [FinalityLog]. Records are appended to `finalized.log`. When
/// that file is full, it is rotated to `finalized-N.log`, which is deleted once all its slots are
/// purged, so no file needs compaction. [#read] is thread-safe; only one thread may call the other
/// methods. All numbers are little-endian:
///
/// ```
/// header   "VEXFINAL", u32 version, u32 0
/// record   u32 CRC-32C of the rest, u32 kind, u64 first slot, u64 last slot, 32-byte block ID
/// ```
///
/// Kind 0 is a block in the record's last slot. Kind 1 + n is a gap whose reason has the ordinal n,
/// and its block ID is all zeros.
final class FinalityFiles {
  static final String CURRENT_FILE_NAME = "finalized.log";

  /// The number of records after which a file is rotated: about an hour of mainnet blocks.
  static final int RECORDS_PER_FILE = 16_384;

  private static final String PREFIX = "finalized-";
  private static final String SUFFIX = ".log";
  private static final byte[] MAGIC = "VEXFINAL".getBytes(StandardCharsets.US_ASCII);
  private static final int VERSION = 1;
  private static final int HEADER_BYTES = 16;
  private static final int RECORD_BYTES = 56;
  private static final int SCAN_RECORDS = 4_096;
  private static final ChainEntry.Reason[] REASONS = ChainEntry.Reason.values();

  /// The position of a record.
  ///
  /// @param file the N in the name that the file has, or will have after it is rotated
  /// @param record the zero-based index of the record in that file
  record Position(long file, long record) {}

  /// Receives the records of a scan.
  interface Visitor {
    /// Handles one record.
    ///
    /// @param entry null if the record is corrupt
    void record(long file, long record, @Nullable ChainEntry entry) throws IOException;
  }

  private final Path directory;
  private final NavigableSet<Long> rotatedFiles = new TreeSet<>();
  private final Map<Long, String> corruptHeaders = new TreeMap<>();
  private volatile long currentFile = 1;

  /// The number of records in the current file, up to and including its last valid one.
  private long records;

  /// Whether the current file is known to have a header and to end after [#records] records.
  private boolean isPrepared;

  FinalityFiles(Path directory) {
    this.directory = directory;
  }

  /// Returns the paths of the log's files in a directory.
  static List<Path> list(Path directory) throws IOException {
    return StoredFiles.list(
        directory,
        file -> file.endsWith(CURRENT_FILE_NAME) || FileNames.number(file, PREFIX, SUFFIX) >= 0);
  }

  /// Visits all records, oldest first. Returns false if a writer rotated the log during the scan,
  /// which must then be repeated.
  boolean scan(Visitor visitor) throws IOException {
    rotatedFiles.clear();
    corruptHeaders.clear();
    list(directory).forEach(file -> rotatedFiles.add(FileNames.number(file, PREFIX, SUFFIX)));
    rotatedFiles.remove(-1L);
    currentFile = rotatedFiles.isEmpty() ? 1 : rotatedFiles.last() + 1;
    for (long file : rotatedFiles) {
      long _ = scan(file, visitor);
    }
    records = scan(currentFile, visitor);
    isPrepared = false;
    return !StoredFiles.exists(rotatedPath(currentFile));
  }

  private long scan(long file, Visitor visitor) throws IOException {
    Path path = path(file);
    long record = 0;
    long validCount = 0;
    try (FileChannel channel = FileChannel.open(path, READ)) {
      checkHeader(file, fill(channel, buffer(HEADER_BYTES), 0));
      var crc = new CRC32C();
      ByteBuffer in = buffer(SCAN_RECORDS * RECORD_BYTES);
      while (fill(channel, in.clear(), offset(record)).limit() >= RECORD_BYTES) {
        for (int byteOffset = 0;
            byteOffset + RECORD_BYTES <= in.limit();
            byteOffset += RECORD_BYTES) {
          ChainEntry entry = decode(in, byteOffset, crc);
          visitor.record(file, record++, entry);
          validCount = entry == null ? validCount : record;
        }
      }
    } catch (NoSuchFileException _) {
      // The file has not been created yet, or the writer has purged it.
    }
    return validCount;
  }

  private void checkHeader(long file, ByteBuffer header) throws IOException {
    if (header.limit() < HEADER_BYTES) {
      corruptHeaders.put(file, "the file is truncated within its header, so its records are lost");
    } else if (!header.slice(0, MAGIC.length).equals(ByteBuffer.wrap(MAGIC))) {
      corruptHeaders.put(file, "the header is corrupt");
    } else if (header.getInt(MAGIC.length) != VERSION) {
      throw new IOException(
          "%s has format version %d, but this release reads version %d; upgrade Vexor"
              .formatted(path(file), header.getInt(MAGIC.length), VERSION));
    }
  }

  /// Returns the files in which the last scan found a damaged header, each with a description.
  Map<Long, String> corruptHeaders() {
    return new TreeMap<>(corruptHeaders);
  }

  /// Reads `count` records, and returns the valid ones.
  ///
  /// @throws NoSuchFileException if the file is gone; see [#isPurged]
  List<ChainEntry> read(Position from, int count) throws IOException {
    Path rotated = rotatedPath(from.file());
    ByteBuffer in = buffer(count * RECORD_BYTES);
    boolean isCurrent = from.file() == currentFile;
    if (isCurrent) {
      try {
        read(directory.resolve(CURRENT_FILE_NAME), from, in);
      } catch (NoSuchFileException e) {
        if (!StoredFiles.exists(rotated)) {
          throw e;
        }
      }
    }
    // The writer may have rotated the file before it was opened above.
    if (!isCurrent || StoredFiles.exists(rotated)) {
      read(rotated, from, in);
    }
    List<ChainEntry> entries = new ArrayList<>(count);
    var crc = new CRC32C();
    for (int byteOffset = 0; byteOffset + RECORD_BYTES <= in.limit(); byteOffset += RECORD_BYTES) {
      ChainEntry entry = decode(in, byteOffset, crc);
      if (entry != null) {
        entries.add(entry);
      }
    }
    return entries;
  }

  private static void read(Path path, Position from, ByteBuffer in) throws IOException {
    try (FileChannel channel = FileChannel.open(path, READ)) {
      fill(channel, in.clear(), offset(from.record()));
    }
  }

  /// Returns whether a file that is gone was purged, which is so if it was rotated and no older one
  /// exists. Thread-safe.
  boolean isPurged(long file) throws IOException {
    return file < currentFile
        && list(directory).stream()
            .mapToLong(path -> FileNames.number(path, PREFIX, SUFFIX))
            .noneMatch(number -> number >= 0 && number < file);
  }

  /// Appends records, and returns the position of the first.
  Position append(List<ChainEntry> entries) throws IOException {
    if (records >= RECORDS_PER_FILE) {
      try (FileChannel channel = FileChannel.open(path(currentFile), WRITE)) {
        channel.force(false);
      }
      Files.move(path(currentFile), rotatedPath(currentFile));
      rotatedFiles.add(currentFile);
      startFile(currentFile + 1);
    }
    boolean wasPrepared = isPrepared;
    isPrepared = false;
    try (FileChannel channel = FileChannel.open(path(currentFile), CREATE, WRITE)) {
      if (!wasPrepared) {
        write(channel, header(), 0);
        channel.truncate(offset(records));
        DurableFile.syncDirectory(directory);
      }
      write(channel, encode(entries), offset(records));
    }
    isPrepared = true;
    var position = new Position(currentFile, records);
    records += entries.size();
    return position;
  }

  private void startFile(long file) {
    currentFile = file;
    records = 0;
    isPrepared = false;
  }

  /// Replaces a file atomically with a copy that has a valid header and no corrupt records. The log
  /// must then be scanned again.
  ///
  /// @param insertions entries to insert before the records at these positions
  void rewrite(long file, Map<Position, List<ChainEntry>> insertions) throws IOException {
    List<ChainEntry> entries = new ArrayList<>();
    long _ =
        scan(
            file,
            (_, record, entry) -> {
              entries.addAll(insertions.getOrDefault(new Position(file, record), List.of()));
              if (entry != null) {
                entries.add(entry);
              }
            });
    DurableFile.replace(
        path(file),
        out -> {
          out.write(header().array());
          out.write(encode(entries).array());
        });
  }

  /// Deletes the record at `end` and all later ones.
  void truncate(Position end) throws IOException {
    while (currentFile > end.file() && !rotatedFiles.isEmpty()) {
      DurableFile.move(rotatedPath(rotatedFiles.last()), directory.resolve(CURRENT_FILE_NAME));
      currentFile = rotatedFiles.removeLast();
    }
    records = end.record();
    isPrepared = false;
    try (FileChannel channel = FileChannel.open(path(currentFile), CREATE, WRITE)) {
      channel.truncate(offset(records));
    }
  }

  /// Deletes the rotated files whose number is below `file`.
  void deleteBefore(long file) throws IOException {
    while (!rotatedFiles.isEmpty() && rotatedFiles.first() < file) {
      Files.deleteIfExists(rotatedPath(rotatedFiles.first()));
      rotatedFiles.removeFirst();
    }
  }

  /// Moves all files to another directory, and starts an empty log.
  void moveTo(Path target) throws IOException {
    for (Path file : list(directory)) {
      DurableFile.move(file, target.resolve(file.getFileName()));
    }
    rotatedFiles.clear();
    corruptHeaders.clear();
    startFile(1);
  }

  Path path(long file) {
    return file == currentFile ? directory.resolve(CURRENT_FILE_NAME) : rotatedPath(file);
  }

  private Path rotatedPath(long file) {
    return directory.resolve(FileNames.of(PREFIX, file, SUFFIX));
  }

  private static long offset(long record) {
    return HEADER_BYTES + record * RECORD_BYTES;
  }

  private static ByteBuffer buffer(int bytes) {
    return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  private static ByteBuffer header() {
    return buffer(HEADER_BYTES).put(MAGIC).putInt(VERSION).rewind();
  }

  private static ByteBuffer fill(FileChannel channel, ByteBuffer in, long byteOffset)
      throws IOException {
    while (in.hasRemaining() && channel.read(in, byteOffset + in.position()) > 0) {}
    return in.flip();
  }

  private static void write(FileChannel channel, ByteBuffer out, long byteOffset)
      throws IOException {
    while (out.hasRemaining()) {
      channel.write(out, byteOffset + out.position());
    }
  }

  private static @Nullable ChainEntry decode(ByteBuffer in, int byteOffset, CRC32C crc) {
    int kind = in.getInt(byteOffset + 4);
    long first = in.getLong(byteOffset + 8);
    long last = in.getLong(byteOffset + 16);
    if (in.getInt(byteOffset) != checksum(in, byteOffset, crc)
        || kind < 0
        || kind > REASONS.length
        || first < 0
        || first > last) {
      return null;
    }
    return kind == 0
        ? new ChainEntry.Block(
            new BlockRef(last, Hash.of(in.array(), in.arrayOffset() + byteOffset + 24)), first - 1)
        : new ChainEntry.Gap(first, last, REASONS[kind - 1]);
  }

  private static ByteBuffer encode(List<ChainEntry> entries) {
    ByteBuffer out = buffer(entries.size() * RECORD_BYTES);
    var crc = new CRC32C();
    for (ChainEntry entry : entries) {
      int byteOffset = out.position();
      out.putInt(0).putInt(entry instanceof ChainEntry.Gap gap ? 1 + gap.reason().ordinal() : 0);
      out.putLong(entry.firstSlot()).putLong(entry.lastSlot());
      out.put((entry instanceof ChainEntry.Block block ? block.block().id() : Hash.ZERO).bytes());
      out.putInt(byteOffset, checksum(out, byteOffset, crc));
    }
    return out.flip();
  }

  private static int checksum(ByteBuffer records, int byteOffset, CRC32C crc) {
    crc.reset();
    crc.update(
        records.array(),
        records.arrayOffset() + byteOffset + Integer.BYTES,
        RECORD_BYTES - Integer.BYTES);
    return (int) crc.getValue();
  }
}
