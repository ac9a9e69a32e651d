package org.vexor.turbine.store;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.agrona.concurrent.Agent;
import org.vexor.base.Shutdown;
import org.vexor.packet.frame.ByteRing;
import org.vexor.turbine.fec.ShredSink;

/// Passes shreds from the receiving threads to a [ShredStore]. [#accept] is thread-safe: it copies
/// the shred into a ring buffer without locking or allocating, or drops and counts the shred if the
/// ring is full. As an agent, this class writes the ring's content to disk, so run it on a thread
/// that may block.
public final class StoreRecorder implements ShredSink, Agent {
  /// The size of the ring, which holds five seconds of mainnet's data shreds.
  private static final int RING_BYTES = 16 << 20;

  private static final int MAX_BATCH = 4096;
  private static final long COMMIT_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final long BACKOFF_NS = TimeUnit.SECONDS.toNanos(1);
  private static final long CHECKPOINT_INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);

  private static final long STALL_NS = TimeUnit.SECONDS.toNanos(5);
  private static final int MAX_CHAIN_ENTRIES = 65_536;

  private final ShredStore store;
  private final LongSupplier clockNs;
  private final LongSupplier unixNs;
  private final ByteRing ring = new ByteRing(RING_BYTES);
  private final byte[] shred = new byte[2048];
  private final AtomicLong dropped = new AtomicLong();
  private final AtomicLong stored = new AtomicLong();
  private final ByteRing.Reader append = this::append;
  private final BlockingQueue<ChainEntry> pendingEntries =
      new LinkedBlockingQueue<>(MAX_CHAIN_ENTRIES);
  private final AtomicInteger queued = new AtomicInteger();
  private final FinalizedSlotFilter filter;
  private final UnwrittenBlocks unwrittenBlocks;
  private volatile long cycleStartNs;
  private volatile String trouble = "";
  private volatile Optional<String> moveAsideReason = Optional.empty();

  /// Each finalized block up to this slot is read back before it is recorded, since it may be
  /// incomplete.
  private final AtomicLong highestDroppedSlot = new AtomicLong(-1);

  private long highestDequeuedSlot = -1;

  /// The number of shreds read from the ring and, below, how many of those could not be written.
  private long dequeued;

  private long unwritten;

  private volatile long unverifiedSlot = -1;
  private long nextCheckpointNs;
  private long nextCommitNs;
  private long backoffUntilNs;

  /// Creates a recorder.
  ///
  /// @param store written and closed by this agent
  /// @param clockNs monotonic nanoseconds
  /// @param unixNs Unix time in nanoseconds, for the shreds' timestamps
  public StoreRecorder(ShredStore store, LongSupplier clockNs, LongSupplier unixNs) {
    this.store = store;
    filter = new FinalizedSlotFilter(store.content());
    unwrittenBlocks = new UnwrittenBlocks(store.content());
    this.clockNs = clockNs;
    this.unixNs = unixNs;
    nextCommitNs = clockNs.getAsLong();
    backoffUntilNs = nextCommitNs;
    cycleStartNs = nextCommitNs;
    nextCheckpointNs = nextCommitNs;
  }

  @Override
  public void accept(byte[] bytes, int offset, int length) {
    int position = ring.claim(Long.BYTES + length);
    if (position == ByteRing.FULL) {
      dropped.incrementAndGet();
      highestDroppedSlot.accumulateAndGet(FinalizedSlotFilter.slotOf(bytes, offset), Math::max);
      return;
    }
    MemorySegment memory = ring.memory();
    memory.set(ValueLayout.JAVA_LONG, position, unixNs.getAsLong());
    MemorySegment.copy(bytes, offset, memory, ValueLayout.JAVA_BYTE, position + Long.BYTES, length);
    ring.commit(position, Long.BYTES + length);
    if (queued.getAndIncrement() == 0) {
      ring.signal();
    }
  }

  /// Records the next entry of the finalized chain, after the shreds accepted so far. A block that
  /// could not be stored is repaired if possible, and otherwise recorded as a gap. An entry that
  /// does not extend the chain is ignored, but a block that contradicts it has the effect of
  /// [#moveAside]. Thread-safe.
  public void finalized(ChainEntry entry) {
    boolean _ = pendingEntries.offer(entry); // if the queue is full, the log records a gap
    ring.wakeup();
  }

  /// Moves the finalized chain and the shreds of earlier runs to the subdirectory `other-cluster`,
  /// before any further entry is recorded. Call it only with proof that they belong to another
  /// cluster. Thread-safe.
  ///
  /// @param reason completes the warning that starts with "the ledger"
  public void moveAside(String reason) {
    moveAsideReason = Optional.of(reason);
    ring.wakeup();
  }

  /// Records that blocks are stored up to `slot`, whose finality is claimed by leaders but could
  /// not be verified. After a restart, [ShredStore#unverifiedSlot] returns it. Thread-safe.
  public void unverified(long slot) {
    unverifiedSlot = slot;
  }

  /// Returns whether the disk is falling behind, so that optional work should wait. Nothing should
  /// wait for a stalled disk, so this is false after five seconds without progress. Thread-safe.
  public boolean isCongested() {
    return queued.get() > MAX_BATCH && clockNs.getAsLong() - cycleStartNs < STALL_NS;
  }

  /// Returns whether shreds are currently written without errors and within about a second.
  /// Thread-safe.
  public boolean keepsUp() {
    return trouble.isEmpty()
        && queued.get() <= MAX_BATCH
        && clockNs.getAsLong() - cycleStartNs < BACKOFF_NS;
  }

  /// Returns whether blocks that could not be written await their repair. Thread-safe.
  public boolean hasUnwrittenBlocks() {
    return store.content().checkpoint().unwrittenSlot() >= 0;
  }

  /// Parks the calling thread until there may be work. Call it when [#doWork] returned 0.
  public void await() {
    if (dequeued > stored.get() + unwritten || !pendingEntries.isEmpty() || queued.get() > 0) {
      LockSupport.parkNanos(COMMIT_INTERVAL_NS / 2);
    } else {
      ring.await(BACKOFF_NS / 4);
    }
  }

  @Override
  public int doWork() {
    long now = clockNs.getAsLong();
    cycleStartNs = now;
    unwrittenBlocks.update();
    if (now - backoffUntilNs < 0) {
      return 0;
    }
    // Count the chain entries before reading the ring, so that their shreds are already in it.
    int entries = pendingEntries.size();
    long unverified = unverifiedSlot;
    if (!moveAsideIfRequested()) {
      return 0;
    }
    int read = ring.read(append, MAX_BATCH);
    queued.addAndGet(-read);
    boolean isChainDue = entries > 0 && read < MAX_BATCH;
    if (isChainDue || (dequeued > stored.get() + unwritten && now - nextCommitNs >= 0)) {
      commit();
      nextCommitNs = now + COMMIT_INTERVAL_NS;
    }
    if (isChainDue) {
      recordFinalized(entries);
    }
    if (unverified >= 0 && read < MAX_BATCH && now - nextCheckpointNs >= 0) {
      nextCheckpointNs = now + CHECKPOINT_INTERVAL_NS;
      commit();
      checkpoint(unverified);
    }
    return read;
  }

  private void checkpoint(long unverified) {
    try {
      store.content().checkpoint().save(unverified);
    } catch (IOException e) {
      fail(e);
    }
  }

  /// Returns false if the move failed; the next duty cycle retries it.
  private boolean moveAsideIfRequested() {
    Optional<String> reason = moveAsideReason;
    if (reason.isPresent()) {
      try {
        store.moveAside(reason.get());
      } catch (IOException e) {
        fail(e);
        return false;
      }
      moveAsideReason = Optional.empty();
      filter.onMovedAside((timeNs, bytes) -> write(timeNs, bytes, bytes.length));
      commit();
    }
    return true;
  }

  private void recordFinalized(int count) {
    FinalityLog log = store.content().finality();
    List<Long> suspects = new ArrayList<>();
    try {

      List<ChainEntry> entries = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        ChainEntry entry = pendingEntries.element();
        if (isContradiction(entry)) {
          moveAside("diverges from the cluster's finalized chain at slot " + entry.lastSlot());
          if (!moveAsideIfRequested()) {
            return;
          }
          entries.clear();
        }
        if (entry.lastSlot() > log.lastSlot()) {
          addChecked(entry, entries, suspects);
          filter.onChainContinued();
        }
        pendingEntries.remove();
      }
      store.saveCheckpoint();
      log.append(entries);
    } catch (IOException e) {
      fail(e);
    }
    // Ledger repair ignores a slot until its block is recorded.
    suspects.forEach(store.content()::reportDamaged);
  }

  private boolean isContradiction(ChainEntry entry) {
    try {
      return entry instanceof ChainEntry.Block block
          && store.content().finality().contradicts(block);
    } catch (IOException _) {
      return false; // an unreadable record proves nothing; StoreContent reports the failure
    }
  }

  /// Adds `entry` to `entries`. A block whose shreds are missing is also added to `suspects`, or is
  /// replaced by a gap.
  private void addChecked(ChainEntry entry, List<ChainEntry> entries, List<Long> suspects) {
    StoreContent content = store.content();
    long slot = entry.lastSlot();
    boolean mayBeDropped = slot <= highestDroppedSlot.get();
    try {
      if (entry instanceof ChainEntry.Block
          && (content.shredCount(slot) == 0 || (mayBeDropped && !content.isComplete(slot)))) {
        // Any other block was purged before its finality, and its repair would purge newer ones.
        if (!mayBeDropped || !unwrittenBlocks.admit(slot)) {
          boolean extendsGap =
              !entries.isEmpty()
                  && entries.getLast() instanceof ChainEntry.Gap gap
                  && gap.reason() == ChainEntry.Reason.NOT_STORED;
          long firstSlot = (extendsGap ? entries.removeLast() : entry).firstSlot();
          entries.add(new ChainEntry.Gap(firstSlot, slot, ChainEntry.Reason.NOT_STORED));
          return;
        }
        suspects.add(slot);
      }
    } catch (IOException _) {
      suspects.add(slot); // unreadable is not absent: ledger repair checks it later
    }
    entries.add(entry);
  }

  private void append(int position, int length) {
    MemorySegment memory = ring.memory();
    int bytes = length - Long.BYTES;
    long timeNs = memory.get(ValueLayout.JAVA_LONG, position);
    MemorySegment.copy(memory, ValueLayout.JAVA_BYTE, position + Long.BYTES, shred, 0, bytes);
    if (filter.accepts(timeNs, shred, bytes)) {
      write(timeNs, shred, bytes);
    }
  }

  private void write(long timeNs, byte[] bytes, int length) {
    dequeued++;
    highestDequeuedSlot = Math.max(highestDequeuedSlot, FinalizedSlotFilter.slotOf(bytes, 0));
    try {
      store.append(timeNs, bytes, 0, length);
    } catch (IOException e) {
      fail(e);
    }
  }

  private void commit() {
    try {
      store.commit();
      // A commit without shreds does not show that the disk works again.
      if (stored.getAndSet(store.committed()) < store.committed()) {
        trouble = "";
      }
    } catch (IOException e) {
      fail(e);
    }
  }

  /// Counts the uncommitted shreds as dropped, and backs off for a second, during which new shreds
  /// wait in the ring.
  private void fail(IOException failure) {
    trouble = describe(failure);
    stored.set(store.committed());
    long lost = dequeued - stored.get() - unwritten;
    unwritten += lost;
    dropped.addAndGet(lost);
    highestDroppedSlot.accumulateAndGet(highestDequeuedSlot, Math::max);
    backoffUntilNs = clockNs.getAsLong() + BACKOFF_NS;
  }

  /// Returns a message for a failure, and adds the reason if the JDK's message is only a file name.
  private static String describe(IOException failure) {
    return switch (failure) {
      case NoSuchFileException missing -> "No such file or directory: " + missing.getFile();
      case AccessDeniedException denied -> "Permission denied: " + denied.getFile();
      default -> String.valueOf(failure.getMessage());
    };
  }

  @Override
  public void onClose() {
    Shutdown.deferInterrupt(this::flushAndClose);
  }

  private void flushAndClose() {
    backoffUntilNs = clockNs.getAsLong();
    nextCheckpointNs = backoffUntilNs;
    while (doWork() > 0) {}
    commit();
    try {
      store.close();
    } catch (IOException e) {
      trouble = describe(e);
    }
  }

  @Override
  public String roleName() {
    return "ledger";
  }

  /// Returns the number of shreds committed. Thread-safe.
  public long stored() {
    return stored.get();
  }

  /// Returns the number of shreds dropped because the disk was too slow or a write failed.
  /// Thread-safe.
  public long dropped() {
    return dropped.get();
  }

  /// Returns the number of shreds ignored because their slot was already finalized and stored, or
  /// skipped. Thread-safe.
  public long ignored() {
    return filter.rejected();
  }

  /// Returns the message of the current write error, or an empty string if writes succeed.
  /// Thread-safe.
  public String trouble() {
    return trouble;
  }
}
