package org.vexor.turbine.store;

import static org.vexor.turbine.store.SegmentFormat.*;

import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.zip.CRC32C;
import org.vexor.base.DurableFile;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.turbine.shred.ShredLayout;

/// Writes a store. Not thread-safe, but other threads may read [#content].
///
/// [#append] only fills a buffer. Committed shreds survive the death of the process; sealed
/// segments also survive a power failure.
public final class ShredStore implements Closeable {
  private static final System.Logger LOG = System.getLogger(ShredStore.class.getName());
  private static final int BUFFER_BYTES = 1 << 20;

  /// A buffered shred, and the offset that it will have in the segment.
  private record Pending(long slot, int recordAt, int shredBytes, long timeNs) {}

  private final Path directory;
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
  private boolean hasSyncFailed;
  private final SegmentTable table;
  private final SetAside setAside;
  private final long firstSequence;
  private final AtomicLong purgedForSpace = new AtomicLong();

  private ShredStore(
      Path directory, StoreOptions options, FileChannel lock, OptionalInt shredVersion)
      throws IOException {
    this.directory = directory;
    this.options = options;
    this.lock = lock;
    setAside = new SetAside(directory);
    content = StoreContent.open(directory);
    table = content.table();
    if (shredVersion.isPresent()) {
      setAside.moveIfOtherCluster(content, shredVersion.getAsInt());
    }
    List<Segment> segments = table.all();
    if (segments.isEmpty()) {
      segment = new Segment(directory, 1);
    } else if (segments.getLast().isSealed) {
      segment = new Segment(directory, segments.getLast().sequence + 1);
    } else {
      segment = segments.getLast();
    }
    PowerFailureRecovery.dropUnstoredFinality(content);
    PowerFailureRecovery.suspectUnsyncedBlocks(content, segment);
    file = openSegment();
    if (shredVersion.isPresent()
        && segment.shreds > 0
        && Files.getFileStore(directory).getUsableSpace() >= BUFFER_BYTES) {
      seal(); // so that no segment mixes two runs
    }
    firstSequence = segment.sequence;
    saveIndexFiles();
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
          table.all().stream().filter(each -> each.sequence < firstSequence).toList();
      if (!earlier.isEmpty()) {
        setAside.moveHere(
            content,
            earlier,
            "diverges from the cluster's finalized chain at slot " + entry.lastSlot());
      }
    }
  }

  /// Rebuilds corrupt records of the finalized chain from the stored blocks that follow them. Call
  /// it before anything is recorded.
  ///
  /// @param parentOf the parent of a block; empty unless exactly that block is stored
  /// @return the corruption that was found, one line each
  public List<String> rebuildFinality(Function<BlockRef, Optional<BlockRef>> parentOf)
      throws IOException {
    List<String> faults = content.finality().faults();
    content.finality().rebuild(parentOf);
    return faults;
  }

  /// The slot up to which an earlier run without a validator set stored the chain; negative if
  /// there was none.
  public long unverifiedSlot() {
    return content.checkpoint().unverifiedSlot();
  }

  /// Saves the index files that are out of date. They are optional, so a failure is only logged.
  private void saveIndexFiles() {
    try {
      content.catalog().saveIfDue(table);
      content.checkpoint().save(unverifiedSlot());
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "cannot write the index of " + directory, e);
    }
  }

  /// Opens or creates a store. A partial record at the end is truncated.
  ///
  /// @throws IOException if the directory is not writable, another process has locked it, or a file
  ///   has a newer format
  public static ShredStore open(Path directory, StoreOptions options) throws IOException {
    return open(directory, options, OptionalInt.empty());
  }

  /// Opens the store of a cluster. Contents with another shred version are moved to the
  /// subdirectory `other-cluster`, which counts towards the size limit and is purged first.
  ///
  /// @param shredVersion empty to accept any contents
  public static ShredStore open(Path directory, StoreOptions options, OptionalInt shredVersion)
      throws IOException {
    DurableFile.createDirectories(directory);
    // Created here, so that it belongs to the writer even if root requests a repair.
    DurableFile.createDirectories(directory.resolve(IndexFile.DIRECTORY));
    FileChannel channel =
        FileChannel.open(
            directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      if (!tryLock(channel)) {
        throw new IOException(directory + ": the ledger is locked by another process");
      }
      return new ShredStore(directory, options, channel, shredVersion);
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  /// The size of a store's segments, including those set aside, without opening it.
  public static long sizeOf(Path directory) throws IOException {
    var sizes = SetAside.segmentSizes(directory);
    sizes.putAll(SetAside.segmentSizes(directory.resolve(SetAside.NAME)));
    return sizes.values().stream().mapToLong(Long::longValue).sum();
  }

  private static boolean tryLock(FileChannel channel) throws IOException {
    try {
      return channel.tryLock() != null;
    } catch (OverlappingFileLockException e) {
      return false; // another store of this process
    }
  }

  private FileChannel openSegment() throws IOException {
    FileChannel opened =
        FileChannel.open(
            segment.path(),
            StandardOpenOption.CREATE,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE);
    try {
      if (segment.length == HEADER_BYTES) {
        write(opened, header(segment.sequence), 0);
      }
      opened.truncate(segment.length);
      DurableFile.syncDirectory(directory);
    } catch (IOException e) {
      opened.close(); // the next commit retries
      throw e;
    }
    table.add(segment);
    return opened;
  }

  /// Buffers a shred.
  ///
  /// @param timeNs its arrival, as Unix time in nanoseconds
  /// @throws IOException if the buffer was full and [#commit] failed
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

  /// Writes the buffered shreds, and purges the oldest segments to stay within the limits.
  ///
  /// @throws IOException if the write fails even after purging; the buffered shreds are then
  ///   dropped, and the store remains usable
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

  private void publish() throws IOException {
    SlotIndex index = table.index(segment);
    for (Pending shred : pending) {
      int end = shred.recordAt() + RECORD_HEADER_BYTES + shred.shredBytes();
      if (index.add(shred.slot(), shred.recordAt(), end)) {
        table.addSlot(segment, shred.slot());
      }
      segment.newestNs = Math.max(segment.newestNs, shred.timeNs());
    }
    table.grow(segment, buffer.limit(), pending.size());
  }

  /// Ends the segment with its index, syncs it and begins the next.
  private void seal() throws IOException {
    SlotIndex slots = table.index(segment);
    byte[] index = slots.toBytes();
    ByteBuffer end =
        ByteBuffer.allocate(RECORD_HEADER_BYTES + index.length + TRAILER_BYTES)
            .order(ByteOrder.LITTLE_ENDIAN);
    putRecord(end, crc, KIND_INDEX, segment.newestNs, index, 0, index.length);
    end.putLong(segment.length).putLong(TRAILER_MAGIC);
    try {
      if (hasSyncFailed) {
        rewriteSegment();
        slots.all().forEach(range -> content.suspects().add(range.slot()));
      }
      write(file, end.flip(), segment.length);
      hasSyncFailed = true;
      file.force(false);
      hasSyncFailed = false;
    } catch (IOException e) {
      file.truncate(segment.length);
      throw e;
    }
    Segment sealed = segment;
    table.grow(sealed, end.limit(), 0);
    sealed.summarize(slots);
    sealed.isSealed = true;
    sealed.inMemoryIndex = null;
    segment = new Segment(directory, sealed.sequence + 1);
    file.close();
    content.catalog().sealed(sealed);
    file = openSegment();
    saveIndexFiles();
  }

  /// After a failed sync, Linux marks the pages clean, and a second sync succeeds without writing
  /// them. Writing them again makes them dirty; any that were evicted fail their checksums.
  private void rewriteSegment() throws IOException {
    ByteBuffer chunk = ByteBuffer.allocate(BUFFER_BYTES);
    for (long at = 0;
        at < segment.length && file.read(chunk.clear(), at) > 0;
        at += chunk.limit()) {
      write(file, chunk.flip(), at);
    }
  }

  private void prune() throws IOException {
    long limitBytes = options.maxBytes() - options.segmentBytes();
    while (table.bytes() + setAside.bytes() > limitBytes && setAside.purgeOldest()) {}
    long oldestNs = nowNs() - options.maxAge().toNanos();
    boolean hasPurged = false;
    for (Segment oldest = table.oldest().orElse(segment);
        oldest != segment && (table.bytes() > limitBytes || oldest.newestNs < oldestNs);
        oldest = table.oldest().orElse(segment)) {
      purge(oldest);
      hasPurged = true;
    }
    if (hasPurged) {
      saveIndexFiles();
    }
  }

  /// Deletes a segment, and the finalized chain up to the last block that has shreds in it.
  private void purge(Segment oldest) throws IOException {
    FinalityLog log = content.finality();
    List<SlotRange> ranges = List.of();
    try {
      ranges = table.index(oldest).all();
    } catch (IOException e) {
      // An unreadable segment must still go; the next purge covers its part of the chain.
      content.readFailed(e);
    }
    for (SlotRange range : ranges.reversed()) {
      if (log.from(range.slot()).orElse(null) instanceof ChainEntry.Block block
          && block.lastSlot() == range.slot()) {
        log.purge(range.slot());
        break;
      }
    }
    table.remove(oldest);
    Files.deleteIfExists(oldest.path());
    log.deletePurgedFiles();
  }

  /// Purges the oldest segment if the disk is full, and returns whether it did.
  private boolean freeSpace() throws IOException {
    if (Files.getFileStore(directory).getUsableSpace() >= BUFFER_BYTES) {
      return false;
    }
    if (!setAside.purgeOldest()) {
      Segment oldest = table.oldest().orElse(segment);
      if (oldest == segment) {
        return false;
      }
      purge(oldest);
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

  /// The number of shreds committed since the store was opened.
  public long committed() {
    return committed;
  }

  /// A live, thread-safe view of the committed data.
  public StoreContent content() {
    return content;
  }

  /// Commits, and releases the lock.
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
