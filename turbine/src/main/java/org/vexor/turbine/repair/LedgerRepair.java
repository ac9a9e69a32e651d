package org.vexor.turbine.repair;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.agrona.concurrent.Agent;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.store.ChainEntry;
import org.vexor.turbine.store.IdentifiedBlock;
import org.vexor.turbine.store.StoreContent;
import org.vexor.turbine.store.SuspectSlots;

/// Repairs damaged and unwritten blocks in the ledger. For each slot in [SuspectSlots], it checks
/// that the stored shreds form the finalized block, and otherwise fetches that block from peers by
/// its ID. The ID authenticates the block's content, so no leader schedule is needed.
///
/// Run this agent on a thread that may block on disk I/O. The counters are thread-safe.
public final class LedgerRepair implements Agent {
  private static final System.Logger LOG = System.getLogger(LedgerRepair.class.getName());

  /// The maximum number of blocks fetched at once. It is below the repair client's limit, so that
  /// fetches for current slots are not delayed.
  private static final int MAX_FETCHES = 8;

  /// How often a block is fetched if writing it fails.
  private static final int MAX_ATTEMPTS = 3;

  private static final long CHECK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final long REQUEST_POLL_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

  private static final long READ_RETRY_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(30);
  private static final long COMMIT_DELAY_NS = TimeUnit.SECONDS.toNanos(2);

  /// The timeout for fetching a block. It is long enough for a node that has just started to
  /// discover peers.
  private static final long FETCH_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);

  /// After a failure, readers get a gap at once for this long, instead of causing another repair.
  private static final long FAILURE_MEMORY_NS = TimeUnit.MINUTES.toNanos(5);

  private static final long OFFLINE_AFTER_NS = TimeUnit.SECONDS.toNanos(5);

  private final StoreContent content;
  private final ShredSink store;
  private final Optional<RepairQueues> repairQueues;
  private final BooleanSupplier diskKeepsUp;
  private final LongSupplier clockNs;
  private final Map<BlockRef, Long> fetchDeadlinesNs = new LinkedHashMap<>();

  /// For each fetched slot, the time by which the store's writer will have committed it.
  private final Map<Long, Long> committedByNs = new HashMap<>();

  /// How often each slot has been fetched, until it is found intact or is given up.
  private final Map<Long, Integer> attempts = new HashMap<>();

  /// Consumers wait for the oldest block, but peers purge that first. So after a timeout, the
  /// remaining blocks are fetched newest first.
  private boolean isNewestFirst;

  /// The last slot that was fetched before the order changed to newest first.
  private long lastOldSlot;

  /// Whether peers serve neither the oldest nor the newest blocks, so that the rest are given up.
  private boolean isGivingUp;

  private Optional<ChainEntry> chainEnd;

  /// When the finalized chain last advanced; empty until it has.
  private OptionalLong advancedNs = OptionalLong.empty();

  private long lastServedNs;
  private long lastFailureNs;

  private final AtomicLong repaired = new AtomicLong();
  private final AtomicLong lost = new AtomicLong();
  private volatile List<BlockRef> missingBlocks = List.of();

  /// Those of `missingBlocks` that have been looked up in the ledger.
  private final Set<BlockRef> lookedUp = new HashSet<>();

  private OptionalLong readRetryDeadlineNs = OptionalLong.empty();
  private long nextCheckNs;
  private long nextPollNs;

  /// Creates an agent that suspends repair, and its timeouts, while `diskKeepsUp` returns false.
  ///
  /// @param content the ledger to check
  /// @param store receives the shreds of repaired blocks
  /// @param repairQueues the connection to the repair client; if empty, damage is only logged and
  ///   counted
  /// @param clockNs a monotonic clock in nanoseconds
  public LedgerRepair(
      StoreContent content,
      ShredSink store,
      BooleanSupplier diskKeepsUp,
      Optional<RepairQueues> repairQueues,
      LongSupplier clockNs) {
    this.diskKeepsUp = diskKeepsUp;
    this.content = content;
    chainEnd = content.finality().last();
    this.store = store;
    this.repairQueues = repairQueues;
    this.clockNs = clockNs;
    nextCheckNs = clockNs.getAsLong();
    nextPollNs = nextCheckNs;
    lastServedNs = nextCheckNs;
    lastFailureNs = nextCheckNs;
    publishFetches();
  }

  /// Returns the parent of a block, or empty unless all of exactly that block is stored.
  ///
  /// @throws UncheckedIOException if the store cannot be read
  public static Optional<BlockRef> parentOf(StoreContent content, BlockRef block) {
    try {
      return IdentifiedBlock.find(block, content.readBlock(block).orElse(List.of()))
          .map(IdentifiedBlock::parent);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public int doWork() throws IOException {
    long nowNs = clockNs.getAsLong();
    if (nowNs - nextCheckNs < 0) {
      return 0;
    }
    long elapsedNs = nowNs - nextCheckNs + CHECK_INTERVAL_NS;
    nextCheckNs = nowNs + CHECK_INTERVAL_NS;
    repairQueues.ifPresent(this::supplyStoredBlocks);
    boolean isSuspended = !diskKeepsUp.getAsBoolean();
    if (isOffline(nowNs) || isSuspended) {
      fetchDeadlinesNs.replaceAll((_, deadlineNs) -> deadlineNs + elapsedNs);
    }
    if (isSuspended) {
      committedByNs.replaceAll((_, deadlineNs) -> deadlineNs + elapsedNs);
      return 0;
    }
    if (nowNs - nextPollNs >= 0) {
      nextPollNs = nowNs + REQUEST_POLL_INTERVAL_NS;
      content.suspects().takeRequest(content.directory());
      if (nowNs - lastFailureNs >= FAILURE_MEMORY_NS) {
        content.suspects().forgetFailures();
      }
    }
    for (var commit : Map.copyOf(committedByNs).entrySet()) {
      if (nowNs - commit.getValue() >= 0) {
        committedByNs.remove(commit.getKey());
        content.reportDamaged(commit.getKey()); // to check that the write has succeeded
      }
    }
    repairQueues.ifPresent(repairQueues -> storeFetched(repairQueues, nowNs));
    for (BlockRef block : List.copyOf(fetchDeadlinesNs.keySet())) {
      if (nowNs - fetchDeadlinesNs.getOrDefault(block, nowNs) >= 0) {
        onTimeout(block, nowNs);
      }
    }
    OptionalLong suspect = isNewestFirst ? content.suspects().last() : content.suspects().first();
    isNewestFirst &= suspect.isPresent();
    isGivingUp &= suspect.isPresent();
    if (suspect.isPresent() && fetchDeadlinesNs.size() < MAX_FETCHES) {
      checkSuspect(suspect.getAsLong(), nowNs);
    }
    publishFetches();
    return 0;
  }

  /// If finality has stopped, the node may be cut off, so missing responses prove nothing.
  private boolean isOffline(long nowNs) {
    Optional<ChainEntry> last = content.finality().last();
    if (!last.equals(chainEnd)) {
      chainEnd = last;
      advancedNs = OptionalLong.of(nowNs);
    }
    return nowNs - advancedNs.orElse(nowNs) >= OFFLINE_AFTER_NS;
  }

  private void onTimeout(BlockRef block, long nowNs) {
    if (!isNewestFirst) {
      lastOldSlot =
          fetchDeadlinesNs.keySet().stream().mapToLong(BlockRef::slot).max().orElseThrow();
      isNewestFirst = true;
    }
    isGivingUp |= block.slot() > lastOldSlot && nowNs - lastServedNs >= FETCH_TIMEOUT_NS;
    fetchDeadlinesNs.remove(block);
    reportFailure(block.slot(), "no peer served it");
  }

  /// Sets finalized blocks that the receiver lacks. It is given those that are in the ledger, as if
  /// peers had served them. Thread-safe.
  public void supplyIfStored(List<BlockRef> missing) {
    missingBlocks = List.copyOf(missing);
  }

  private void supplyStoredBlocks(RepairQueues repairQueues) {
    List<BlockRef> missing = missingBlocks;
    lookedUp.retainAll(missing);
    try {
      for (BlockRef block : missing) {
        if (!lookedUp.contains(block) && repairQueues.acceptsBacklog()) {
          Optional<List<byte[]>> shreds = content.readBlock(block);
          if (shreds.isEmpty()
              || repairQueues.deliver(new RepairedBlock(block, shreds.get()), false)) {
            lookedUp.add(block);
            repairQueues.wakeReceiver();
          }
        }
      }
    } catch (IOException _) {
      // The next duty cycle retries. StoreContent reports the failure.
    }
  }

  /// Checks a suspect slot. If it cannot be read, it stays a suspect until reads have failed for
  /// [#READ_RETRY_TIMEOUT_NS].
  private void checkSuspect(long slot, long nowNs) {
    try {
      check(slot, nowNs);
      readRetryDeadlineNs = OptionalLong.empty();
    } catch (IOException e) {
      long deadlineNs = readRetryDeadlineNs.orElse(nowNs + READ_RETRY_TIMEOUT_NS);
      if (nowNs - deadlineNs < 0) {
        readRetryDeadlineNs = OptionalLong.of(deadlineNs);
        return;
      }
      reportFailure(slot, "cannot be read: " + e.getMessage());
    }
    publishFetches();
    // Remove the slot only now, because reading it in check() may add it again.
    content.suspects().remove(slot);
  }

  /// Passes the blocks being fetched to the repair client, and marks their slots as under repair.
  private void publishFetches() {
    if (repairQueues.isPresent()) {
      repairQueues.get().setDamagedBlocks(List.copyOf(fetchDeadlinesNs.keySet()));
      Set<Long> slots = new HashSet<>(committedByNs.keySet());
      fetchDeadlinesNs.keySet().forEach(block -> slots.add(block.slot()));
      content.suspects().fetching(slots);
    }
  }

  /// Stores at most one block, so that the writer's queue keeps room for new shreds.
  private void storeFetched(RepairQueues repairQueues, long nowNs) {
    RepairedBlock block = repairQueues.nextForLedger();
    if (block != null && fetchDeadlinesNs.remove(block.block()) != null) {
      block.shreds().forEach(shred -> store.accept(shred, 0, shred.length));
      committedByNs.put(block.block().slot(), nowNs + COMMIT_DELAY_NS);
      lastServedNs = nowNs;
    }
  }

  private void check(long slot, long nowNs) throws IOException {
    ChainEntry.Block entry = content.finality().blockAt(slot).orElse(null);
    if (entry == null) {
      attempts.remove(slot);
      return;
    }
    if (committedByNs.containsKey(slot) || fetchDeadlinesNs.containsKey(entry.block())) {
      return;
    }
    if (content.isIntact(entry.block())) {
      if (attempts.remove(slot) != null) {
        repaired.incrementAndGet();
        LOG.log(Level.INFO, "ledger: repaired the damaged block of slot " + slot);
      }
    } else if (repairQueues.isEmpty()) {
      reportFailure(slot, "repair is off");
    } else if (isGivingUp) {
      reportFailure(slot, "no peer served older or newer ones");
    } else if (attempts.merge(slot, 1, Integer::sum) > MAX_ATTEMPTS) {
      reportFailure(slot, "cannot be written");
    } else {
      fetchDeadlinesNs.put(entry.block(), nowNs + FETCH_TIMEOUT_NS);
    }
  }

  /// Counts a failed repair, and logs it if the count is a power of two.
  private void reportFailure(long slot, String reason) {
    attempts.remove(slot);
    content.suspects().giveUp(slot);
    lastFailureNs = clockNs.getAsLong();
    if (Long.bitCount(lost.incrementAndGet()) == 1) {
      LOG.log(
          Level.WARNING,
          ("ledger: the block of slot %d is damaged, and %s (%d such blocks so far); run `vexor"
                  + " ledger verify` and check the disk")
              .formatted(slot, reason, lost.get()));
    }
  }

  /// Parks the calling thread until [#doWork] should be called again.
  public void await() {
    boolean isIdle =
        missingBlocks.isEmpty()
            && fetchDeadlinesNs.isEmpty()
            && content.suspects().last().isEmpty();
    LockSupport.parkNanos(isIdle ? REQUEST_POLL_INTERVAL_NS / 4 : CHECK_INTERVAL_NS);
  }

  /// Returns the number of damaged blocks that were fetched again.
  public long repaired() {
    return repaired.get();
  }

  /// Returns the number of times that a damaged block could not be repaired.
  public long lost() {
    return lost.get();
  }

  @Override
  public String roleName() {
    return "ledger-repair";
  }
}
