package org.vexor.turbine.store;

import static org.vexor.turbine.store.SegmentFormat.*;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;
import org.vexor.turbine.shred.ShredLayout;

/// Writes a store. One thread; [#content] may be read by any.
///
/// [#append] only fills a buffer. What [#commit] returned from is safe from the end of the process,
/// also by kill -9; from a loss of power each full segment is.
public final class ShredStore implements Closeable {
  private static final int BUFFER_BYTES = 1 << 20;

  /// Where in a segment a shred that is not committed yet will lie.
  private record Pending(long slot, int recordAt, int shredBytes, long timeNs) {}

  private final Path folder;
  private final StoreOptions options;
  private final FileChannel lock;
  private final StoreContent content;
  private final CRC32C crc = new CRC32C();
  private final ByteBuffer buffer =
      ByteBuffer.allocateDirect(BUFFER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
  private final List<Pending> pending = new ArrayList<>();
  private Segment segment;
  private FileChannel file;
  private long committed;
  private final SetAside setAside;
  private final long firstSequence;
  private final AtomicLong purgedForSpace = new AtomicLong();

  private ShredStore(Path folder, StoreOptions options, FileChannel lock, OptionalInt shredVersion)
      throws IOException {
    this.folder = folder;
    this.options = options;
    this.lock = lock;
    setAside = new SetAside(folder);
    content = StoreContent.open(folder);
    if (shredVersion.isPresent()) {
      setAside.takeIfForeign(content, shredVersion.getAsInt());
    }
    List<Segment> segments = content.segments();
    if (segments.isEmpty()) {
      segment = new Segment(folder, 1);
    } else if (segments.getLast().isFull) {
      segment = new Segment(folder, segments.getLast().sequence + 1);
    } else {
      segment = segments.getLast();
    }
    dropUnstoredFinality();
    file = openSegment();
    if (shredVersion.isPresent()
        && segment.shreds > 0
        && Files.getFileStore(folder).getUsableSpace() >= BUFFER_BYTES) {
      seal(); // so that no segment mixes two runs
    }
    firstSequence = segment.sequence;
  }

  /// Sets earlier runs aside if a finalized block contradicts their chain: the cluster was reset
  /// and kept its shred version, as a localnet does.
  void setAsideIfContradicted(ChainEntry entry) throws IOException {
    if (entry instanceof ChainEntry.Block
        && content
            .finality()
            .from(entry.lastSlot())
            .filter(known -> !known.equals(entry))
            .isPresent()) {
      List<Segment> earlier =
          content.segments().stream().filter(each -> each.sequence < firstSequence).toList();
      if (!earlier.isEmpty()) {
        setAside.take(
            content,
            earlier,
            "diverges from the cluster's finalized chain at slot " + entry.lastSlot());
      }
    }
  }

  /// After a power failure the log may name blocks whose shreds never reached the disk.
  private void dropUnstoredFinality() throws IOException {
    FinalityLog log = content.finality();
    while (log.last().orElse(null) instanceof ChainEntry.Block last
        && !content.isComplete(last.lastSlot())) {
      log.truncate(last.lastSlot());
    }
  }

  /// Opens a store, or makes one; what was half written when its last writer ended is cut off.
  ///
  /// @throws IOException when the folder cannot be written, another process writes it, or a file in
  ///   it is no segment that this code reads
  public static ShredStore open(Path folder, StoreOptions options) throws IOException {
    return open(folder, options, OptionalInt.empty());
  }

  /// Opens the store of a cluster. Contents with another shred version are moved to the
  /// subdirectory `other-cluster`, which counts towards the size limit and is purged first.
  ///
  /// @param shredVersion empty to accept any contents
  public static ShredStore open(Path folder, StoreOptions options, OptionalInt shredVersion)
      throws IOException {
    Files.createDirectories(folder);
    FileChannel channel =
        FileChannel.open(
            folder.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      if (!locks(channel)) {
        throw new IOException(folder + ": the ledger is locked by another process");
      }
      return new ShredStore(folder, options, channel, shredVersion);
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  /// The bytes that a store's segments take, including those set aside, without opening it.
  public static long sizeOf(Path folder) throws IOException {
    var sizes = SetAside.segmentSizes(folder);
    sizes.putAll(SetAside.segmentSizes(folder.resolve(SetAside.NAME)));
    return sizes.values().stream().mapToLong(Long::longValue).sum();
  }

  private static boolean locks(FileChannel channel) throws IOException {
    try {
      return channel.tryLock() != null;
    } catch (OverlappingFileLockException e) {
      return false; // another store of this process
    }
  }

  private FileChannel openSegment() throws IOException {
    FileChannel opened =
        FileChannel.open(segment.path, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      if (segment.length == HEADER_BYTES) {
        write(opened, header(segment.sequence), 0);
      }
      opened.truncate(segment.length);
    } catch (IOException e) {
      opened.close(); // tried again with each commit
      throw e;
    }
    content.add(segment);
    return opened;
  }

  /// Takes a whole shred.
  ///
  /// @param timeNs when it came, nanoseconds of Unix time
  /// @throws IOException when the buffer had to be written and could not be: as [#commit]
  public void append(long timeNs, byte[] bytes, int offset, int length) throws IOException {
    if (length < Segment.MIN_SHRED_BYTES || length > ShredLayout.MAX_SHRED_BYTES) {
      throw new IllegalArgumentException("invalid shred length " + length);
    }
    if (buffer.remaining() < RECORD_HEADER_BYTES + length) {
      commit();
    }
    int at = (int) segment.length + buffer.position();
    putRecord(buffer, crc, KIND_SHRED, timeNs, bytes, offset, length);
    long slot = buffer.getLong(buffer.position() - length + ShredLayout.SLOT_OFFSET);
    pending.add(new Pending(slot, at, length, timeNs));
  }

  /// Writes what was appended, and makes room by deleting the oldest segments.
  ///
  /// @throws IOException when it cannot be written, even after purging: then what was appended
  ///   since the last commit is dropped, and the store goes on with what comes next
  public void commit() throws IOException {
    if (!file.isOpen()) {
      file = openSegment();
    }
    if (!pending.isEmpty()) {
      try {
        write(file, buffer.flip(), segment.length);
        publish();
        committed += pending.size();
      } catch (IOException e) {
        file.truncate(segment.length);
        throw e;
      } finally {
        pending.clear();
        buffer.clear();
      }
    }
    if (segment.length >= options.segmentBytes()) {
      seal();
    }
    prune();
  }

  private void publish() {
    synchronized (content) {
      for (Pending shred : pending) {
        segment.note(shred.slot(), shred.recordAt(), shred.shredBytes());
        segment.newestNs = Math.max(segment.newestNs, shred.timeNs());
      }
      segment.length += buffer.limit();
    }
  }

  /// Ends the segment with its index and begins the next.
  private void seal() throws IOException {
    byte[] index = segment.index();
    ByteBuffer end =
        ByteBuffer.allocate(RECORD_HEADER_BYTES + index.length + TRAILER_BYTES)
            .order(ByteOrder.LITTLE_ENDIAN);
    putRecord(end, crc, KIND_INDEX, segment.newestNs, index, 0, index.length);
    end.putLong(segment.length).putLong(TRAILER_MAGIC);
    try {
      write(file, end.flip(), segment.length);
      file.force(false);
    } catch (IOException e) {
      file.truncate(segment.length);
      throw e;
    }
    synchronized (content) {
      segment.length += end.limit();
      segment.isFull = true;
    }
    file.close();
    segment = new Segment(folder, segment.sequence + 1);
    file = openSegment();
  }

  private void prune() throws IOException {
    List<Segment> segments = content.segments();
    long bytes = content.bytes();
    while (bytes + setAside.bytes() + options.segmentBytes() > options.maxBytes()
        && setAside.purgeOldest()) {}
    long oldestNs = nowNs() - options.maxAge().toNanos();
    for (Segment oldest : segments) {
      boolean isTooMuch = bytes + options.segmentBytes() > options.maxBytes();
      if (oldest == segment || !(isTooMuch || oldest.newestNs < oldestNs)) {
        return;
      }
      purge(oldest);
      bytes -= oldest.length;
    }
  }

  private void purge(Segment oldest) throws IOException {
    content.finality().purge(oldest.slots.keySet());
    content.remove(oldest);
    Files.deleteIfExists(oldest.path);
  }

  /// Purges the oldest segment if the disk is full, and returns whether it did.
  private boolean freeSpace() throws IOException {
    if (Files.getFileStore(folder).getUsableSpace() >= BUFFER_BYTES) {
      return false;
    }
    if (!setAside.purgeOldest()) {
      List<Segment> segments = content.segments();
      if (segments.isEmpty() || segments.getFirst() == segment) {
        return false;
      }
      purge(segments.getFirst());
    }
    purgedForSpace.incrementAndGet();
    return true;
  }

  /// Segments purged below the size limit because the disk was full. Thread-safe.
  public long purgedForSpace() {
    return purgedForSpace.get();
  }

  private static long nowNs() {
    return System.currentTimeMillis() * 1_000_000;
  }

  private void write(FileChannel file, ByteBuffer bytes, long position) throws IOException {
    long at = position;
    while (bytes.hasRemaining()) {
      try {
        at += file.write(bytes, at);
      } catch (IOException e) {
        if (!freeSpace()) {
          throw e;
        }
      }
    }
  }

  /// Shreds committed since it was opened.
  public long committed() {
    return committed;
  }

  /// What it holds; grows with each commit.
  public StoreContent content() {
    return content;
  }

  /// Writes what was appended and lets others write the store.
  @Override
  public void close() throws IOException {
    try (lock) {
      try {
        commit();
      } finally {
        file.close();
      }
    }
  }
}
