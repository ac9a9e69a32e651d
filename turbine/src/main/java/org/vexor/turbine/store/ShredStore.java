package org.vexor.turbine.store;

import static org.vexor.turbine.store.SegmentFormat.*;

import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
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
import org.vexor.base.LockedFile;
import org.vexor.base.Shutdown;
import org.vexor.solana.Hash;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.turbine.shred.ShredLayout;

/// Writes shreds to a ledger directory. Not thread-safe, but other threads may read [#content].
///
/// [#append] only fills a buffer. Committed shreds survive a process crash. A full segment file is
/// sealed (indexed and synced), and then also survives a power failure.
public final class ShredStore implements Closeable {
  private static final System.Logger LOG = System.getLogger(ShredStore.class.getName());
  private static final int BUFFER_BYTES = 1 << 20;

  /// A buffered shred, and the offset that it will have in the segment.
  private record Pending(long slot, int recordOffset, int shredBytes, long timeNs) {}

  private final Path directory;
  private volatile StoreOptions options;
  private final LockedFile lock;
  private final StoreContent content;
  private final CRC32C crc = new CRC32C();
  private final ByteBuffer buffer =
      ByteBuffer.allocateDirect(BUFFER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
  private final List<Pending> pending = new ArrayList<>();
  private Segment segment;
  private FileChannel file;
  private long committed;
  private boolean hasSyncFailed;
  private volatile boolean isUnverified;
  private boolean purgesForSpace = true;
  private final UnverifiedSlots unverified;
  private final SegmentTable table;
  private final OtherClusterLedger otherCluster;
  private final ClusterIdentity cluster;
  private final long firstSequence;
  private final AtomicLong purgedForSpace = new AtomicLong();

  private ShredStore(Path directory, StoreOptions options, LockedFile lock, ClusterIdentity cluster)
      throws IOException {
    this.directory = directory;
    this.options = options;
    this.lock = lock;
    this.cluster = cluster;
    otherCluster = new OtherClusterLedger(directory);
    content = otherCluster.open(cluster);
    unverified = new UnverifiedSlots(directory);
    table = content.table();
    List<Segment> segments = table.all();
    for (Segment each : segments) {
      each.repairHeader();
    }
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
    if (cluster.shredVersion().isPresent()
        && segment.shredCount > 0
        && Files.getFileStore(directory).getUsableSpace() >= BUFFER_BYTES) {
      seal(); // so that no segment holds shreds of two process runs
    }
    firstSequence = segment.sequence;
    saveIndexFiles();
  }

  /// Moves the finalized chain and the segments of earlier runs to `other-cluster`.
  ///
  /// @param reason completes the warning that starts with "the ledger"
  void moveAside(String reason) throws IOException {
    otherCluster.moveHere(content, firstSequence, reason);
    unverified.onMoved(isUnverified); // this run's segments stay
    saveIndexFiles();
  }

  /// Declares that the shreds that this instance stores are unverified. Call it before [#append].
  public void markUnverified() {
    isUnverified = true;
  }

  /// Makes writes to a full disk fail, instead of purging older segments. Call it before [#append].
  public void disablePurgingForSpace() {
    purgesForSpace = false;
  }

  /// Returns whether a slot may hold unverified shreds. Thread-safe.
  public boolean mayBeUnverified(long slot) {
    return unverified.contains(slot);
  }

  private void saveUnverified() throws IOException {
    try {
      unverified.save();
    } catch (IOException e) {
      if (!freeSpace()) {
        throw e;
      }
      unverified.save();
    }
  }

  /// Rebuilds damaged records of the finalized chain from the stored blocks that follow them. Call
  /// it before any new chain entry is recorded.
  ///
  /// @param parentOf returns the parent of a block, or empty unless exactly that block is stored
  /// @return one message for each corruption that was found
  public List<String> rebuildFinality(Function<BlockRef, Optional<BlockRef>> parentOf)
      throws IOException {
    List<String> messages = content.finality().corruptionMessages();
    content.finality().rebuild(parentOf);
    return messages;
  }

  /// Returns the slot last saved through [StoreRecorder#unverified], or -1 if there is none.
  public long unverifiedSlot() {
    return content.checkpoint().unverifiedSlot();
  }

  /// Saves the checkpoint if it is out of date. After a failure, the next call retries.
  void saveCheckpoint() {
    try {
      content.checkpoint().save(unverifiedSlot());
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "cannot write the checkpoint of " + directory, e);
    }
  }

  /// Saves the index files that are out of date. They are optional, so a failure is only logged.
  private void saveIndexFiles() {
    try {
      content.catalog().saveIfDue(table);
      saveCheckpoint();
      if (committed > 0) { // only verified shreds show that the RPC node serves this cluster
        cluster.save(directory);
      }
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "cannot write the index of " + directory, e);
    }
  }

  /// Opens or creates a store. A partial record at the end is truncated.
  ///
  /// @throws IOException if the directory is not writable or is locked by another writer, or a file
  ///   has a newer format
  public static ShredStore open(Path directory, StoreOptions options) throws IOException {
    return open(directory, options, OptionalInt.empty());
  }

  /// Opens the store of a cluster. Contents with another shred version are moved to the
  /// subdirectory `other-cluster`, and moved back when their version is opened again. The ledger
  /// that was moved aside last is purged only if the disk is nearly full. Older ones count towards
  /// the size limit, and are purged first.
  ///
  /// @param shredVersion empty to accept any contents
  public static ShredStore open(Path directory, StoreOptions options, OptionalInt shredVersion)
      throws IOException {
    return open(directory, options, shredVersion, Optional.empty());
  }

  /// Like [#open(Path, StoreOptions, OptionalInt)], and treats another genesis hash like another
  /// shred version. The first commit of shreds records the hash or, if it is empty, deletes the
  /// recorded one.
  public static ShredStore open(
      Path directory, StoreOptions options, OptionalInt shredVersion, Optional<Hash> genesisHash)
      throws IOException {
    DurableFile.createDirectories(directory);
    // Create it now, so that this user owns it even if root later writes a repair request to it.
    DurableFile.createDirectories(directory.resolve(IndexFile.DIRECTORY));
    LockedFile lock = LockedFile.open(directory.resolve("lock"), directory + ": the ledger");
    try {
      return new ShredStore(
          directory, options, lock, new ClusterIdentity(shredVersion, genesisHash));
    } catch (IOException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  /// Returns the size in bytes of a ledger's segments, including those in `other-cluster`.
  public static long sizeOf(Path directory) throws IOException {
    return sizesOf(directory).stream().mapToLong(Long::longValue).sum();
  }

  /// Returns the size in bytes of each cluster's ledger in a directory, which need not exist.
  public static List<Long> sizesOf(Path directory) throws IOException {
    return OtherClusterLedger.sizes(directory);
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
    int fileOffset = (int) segment.length + buffer.position();
    putRecord(buffer, crc, KIND_SHRED, timeNs, bytes, offset, length);
    long slot = buffer.getLong(buffer.position() - length + ShredLayout.SLOT_OFFSET);
    pending.add(new Pending(slot, fileOffset, length, timeNs));
    if (isUnverified) {
      unverified.add(slot);
    }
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
        Shutdown.deferInterrupt(this::saveUnverified);
        writeBuffer();
        publish();
        committed += pending.size();
        if (committed == pending.size()) {
          saveIndexFiles();
        }
      } catch (IOException e) {
        file.truncate(segment.length);
        throw e;
      } finally {
        pending.clear();
        buffer.clear();
      }
    }
    saveUnverified(); // after moveAside
    if (segment.length >= options.segmentBytes()) {
      seal();
      keepDiskReserve();
    }
    enforceLimits();
  }

  /// Purges the ledgers of other clusters while all ledgers together take more than nine tenths of
  /// the space available to them.
  private void keepDiskReserve() throws IOException {
    if (purgesForSpace && otherCluster.bytes() > 0) {
      FileStore disk = Files.getFileStore(directory);
      long reserveBytes = (table.bytes() + otherCluster.bytes() + disk.getUsableSpace()) / 10;
      while (disk.getTotalSpace() > 0
          && otherCluster.purge(reserveBytes - disk.getUsableSpace(), false)) {}
    }
  }

  private void publish() throws IOException {
    SlotIndex index = table.index(segment);
    for (Pending shred : pending) {
      int end = shred.recordOffset() + RECORD_HEADER_BYTES + shred.shredBytes();
      if (index.add(shred.slot(), shred.recordOffset(), end)) {
        table.addSlot(segment, shred.slot());
      }
      segment.newestNs = Math.max(segment.newestNs, shred.timeNs());
    }
    table.grow(segment, buffer.limit(), pending.size());
  }

  /// Appends the segment's index, syncs the file, and begins the next segment.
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
    content.catalog().onSealed(sealed);
    file = openSegment();
    saveIndexFiles();
  }

  /// Rewrites the segment after a failed sync. Linux marks the pages clean on failure, so a second
  /// sync would skip them. Any pages that it has evicted meanwhile will fail their checksums.
  private void rewriteSegment() throws IOException {
    ByteBuffer chunk = ByteBuffer.allocate(BUFFER_BYTES);
    for (long fileOffset = 0;
        fileOffset < segment.length && file.read(chunk.clear(), fileOffset) > 0;
        fileOffset += chunk.limit()) {
      write(file, chunk.flip(), fileOffset);
    }
  }

  private void enforceLimits() throws IOException {
    long limitBytes = options.maxBytes() - options.segmentBytes();
    while (otherCluster.purge(table.bytes() + otherCluster.olderBytes() - limitBytes, true)) {}
    long oldestNs = nowNs() - options.maxAge().toNanos();
    boolean hasPurged = false;
    for (Segment oldest = table.oldest().orElse(segment);
        oldest != segment && (table.bytes() > limitBytes || oldest.newestNs < oldestNs);
        oldest = table.oldest().orElse(segment)) {
      content.purge(oldest);
      hasPurged = true;
    }
    if (hasPurged) {
      saveIndexFiles();
    }
  }

  /// Purges the oldest segment if the disk is full, and returns whether it did.
  private boolean freeSpace() throws IOException {
    if (!purgesForSpace || Files.getFileStore(directory).getUsableSpace() >= BUFFER_BYTES) {
      return false;
    }
    if (!otherCluster.purge(BUFFER_BYTES, false)) {
      Segment oldest = table.oldest().orElse(segment);
      if (oldest == segment) {
        return false;
      }
      content.purge(oldest);
    }
    purgedForSpace.incrementAndGet();
    return true;
  }

  /// Changes the limits, from the next commit on. Thread-safe.
  public void setOptions(StoreOptions newOptions) {
    options = newOptions;
  }

  /// Returns how many segments were purged early because the disk was full. Thread-safe.
  public long purgedForSpace() {
    return purgedForSpace.get();
  }

  private static long nowNs() {
    return System.currentTimeMillis() * 1_000_000;
  }

  private void write(FileChannel file, ByteBuffer bytes, long position) throws IOException {
    long fileOffset = position;
    while (bytes.hasRemaining()) {
      try {
        fileOffset += file.write(bytes, fileOffset);
      } catch (IOException e) {
        if (!freeSpace()) {
          throw e;
        }
      }
    }
  }

  /// Returns the number of shreds committed since the store was opened.
  public long committed() {
    return committed;
  }

  /// Returns a live, thread-safe view of the committed data.
  public StoreContent content() {
    return content;
  }

  private void writeBuffer() throws IOException {
    try {
      write(file, buffer.flip(), segment.length);
    } catch (ClosedByInterruptException _) {
      Shutdown.deferInterrupt(
          () -> {
            file = openSegment();
            write(file, buffer.rewind(), segment.length);
          });
    }
  }

  /// Commits the buffered shreds, and releases the directory lock.
  @Override
  public void close() throws IOException {
    try (lock) {
      try {
        Shutdown.deferInterrupt(this::commit);
      } finally {
        file.close();
      }
    }
  }
}
