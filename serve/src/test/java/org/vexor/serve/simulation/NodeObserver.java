package org.vexor.serve.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.vexor.runtime.NodeContext;
import org.vexor.runtime.NodeListener;
import org.vexor.runtime.Service;
import org.vexor.runtime.finality.FinalBlock;
import org.vexor.runtime.ledger.Ledger;
import org.vexor.serve.simulation.FaultSchedule.Kind;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.turbine.block.BlockSummary;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.store.ChainEntry;

/// Checks the finalized chain that one node reports, across its restarts, and decides which gaps
/// that node could not avoid. Thread-safe.
final class NodeObserver implements NodeListener, Service {
  /// How long a shred may wait in memory for its write, including the backoff after an error.
  private static final int WRITE_DELAY_SLOTS = 3;

  /// The number of bytes that the ledger had received before the first shred of a slot.
  private record FirstShred(long slot, long bytesBefore) {}

  final ScriptedChain chain;
  private final SimulatedCluster cluster;
  private final FaultSchedule faults;
  private final long ledgerBytes;
  private final Consumer<String> trace;
  private final Set<BlockRef> completedBlocks = new HashSet<>();

  /// The slots of which the node could not keep shreds, or gave up fetching them.
  private final Set<Long> droppedSlots = new HashSet<>();

  /// The slots that the ledger may lack until they are finalized and repaired.
  private final Set<Long> unwrittenSlots = new HashSet<>();

  private final Set<Long> receivedSlots = new HashSet<>();
  private final ArrayDeque<FirstShred> unpurgedSlots = new ArrayDeque<>();

  /// The value of [#nextSlot] at the end of each slot of the cluster in which it changed.
  private final NavigableMap<Long, Long> nextSlotHistory = new TreeMap<>();

  private long receivedBytes;
  private Optional<Ledger> ledger = Optional.empty();

  /// The data shreds of the running process that `receivedBytes` includes.
  private long countedShreds;

  /// The highest slot that the ledger may have purged.
  private long purgedSlot = -1;

  /// The slot at which the chain of the running process begins; `Long.MAX_VALUE` until it reports
  /// its first finalized block or gap.
  private long firstSlotOfRun = Long.MAX_VALUE;

  /// The slot after the last finalized block or gap; negative before the first.
  private long nextSlot = -1;

  /// The slot at which the chain of the node's first run began.
  private long firstSlotEver = Long.MAX_VALUE;

  private boolean isRunning;

  /// Creates the observer of a node that has not started yet.
  ///
  /// @param ledgerBytes the size limit of the node's ledger; 0 if it has none
  NodeObserver(
      SimulatedCluster cluster, FaultSchedule faults, long ledgerBytes, Consumer<String> trace) {
    chain = cluster.chain;
    this.cluster = cluster;
    this.faults = faults;
    this.ledgerBytes = ledgerBytes;
    this.trace = trace;
  }

  @Override
  public synchronized void prepare(NodeContext node) {
    isRunning = true;
    firstSlotOfRun = Long.MAX_VALUE;
    ledger = node.ledger();
    countedShreds = 0;
    node.subscriptions().shreds(this::onShred);
  }

  /// Ignores what the node reports from now until its restart.
  synchronized void onCrash() {
    isRunning = false;
  }

  private synchronized void onShred(byte[] bytes, int offset, int length) {
    long slot =
        ByteBuffer.wrap(bytes)
            .order(ByteOrder.LITTLE_ENDIAN)
            .getLong(offset + ShredLayout.SLOT_OFFSET);
    long now = cluster.slot();
    if (!hasLedger() && faults.isActive(Kind.STREAM_THREAD_STALL, now - 1, now)) {
      droppedSlots.add(slot);
    } else if (hasLedger()
        && (faults.isActive(Kind.DISK_WRITE_ERRORS, now, now + WRITE_DELAY_SLOTS)
            || faults.isActive(Kind.DISK_STALL, now, now + 1))) {
      unwrittenSlots.add(slot);
    }
    if (!hasLedger() || length != ShredLayout.DATA_SHRED_BYTES) {
      return;
    }
    if (chain.blocks.containsKey(slot) && receivedSlots.add(slot)) {
      countRepairedShreds();
      unpurgedSlots.add(new FirstShred(slot, receivedBytes));
    }
    count(1);
  }

  /// Counts the shreds that ledger repair has passed to the ledger, which no subscription sees.
  private void countRepairedShreds() {
    if (isRunning && ledger.isPresent()) {
      var metrics = ledger.get().status().getFirst().metrics();
      long total =
          Stream.of("stored", "dropped", "already_finalized")
              .mapToLong(name -> Objects.requireNonNull(metrics.get(name)).longValue())
              .sum();
      count(Math.max(0, total - countedShreds));
    }
  }

  private void count(long shreds) {
    countedShreds += shreds;
    receivedBytes += shreds * ShredLayout.DATA_SHRED_BYTES;
    // A ledger keeps room for the next segment, and purges whole segments. Each has an eighth of
    // its size, plus the last write of up to 1 MiB.
    while (!unpurgedSlots.isEmpty()
        && receivedBytes - unpurgedSlots.element().bytesBefore() > ledgerBytes / 3) {
      purgedSlot = Math.max(purgedSlot, unpurgedSlots.remove().slot());
    }
  }

  boolean hasLedger() {
    return ledgerBytes > 0;
  }

  long clusterSlot() {
    return cluster.slot();
  }

  /// Whether reads of the ledger may have failed since the cluster was at `slot`.
  boolean hadReadErrorsSince(long slot) {
    return faults.isActive(Kind.DISK_READ_ERRORS, slot - 1, cluster.slot());
  }

  /// Whether the node may report the finalized block of this slot to a consumer as a gap.
  synchronized boolean mayLack(long slot) {
    return mayLackFinalized(slot)
        || unwrittenSlots.contains(slot)
        || mayBeCorruptWithoutRepair(slot);
  }

  /// Like [#mayLack], for a consumer that takes only finalized blocks.
  synchronized boolean mayLackFinalized(long slot) {
    countRepairedShreds();
    return wasWithheld(slot)
        || !Objects.requireNonNull(chain.blocks.get(slot)).isValid()
        || droppedSlots.contains(slot)
        || slot <= purgedSlot
        || slot < (hasLedger() ? firstSlotEver : firstSlotOfRun);
  }

  /// Whether the node may be unable to get the finalized block of this slot into the NATS stream.
  /// Without a ledger, that includes every block that it must publish from memory long after its
  /// arrival: because the server was unreachable or slow or has lost it, because it has expired, or
  /// because another block shares its slot.
  synchronized boolean mayNotPublish(long slot, Duration maxAge) {
    if (hasLedger() || mayLack(slot)) {
      return mayLack(slot);
    }
    long expirySlot = slot + maxAge.dividedBy(SimulatedCluster.SLOT_TIME);
    boolean mayHaveExpired =
        expirySlot <= cluster.slot()
            && (nextSlotBefore(expirySlot - 1) <= slot
                || faults.isActive(Kind.STREAM_THREAD_STALL, slot, expirySlot));
    return mayHaveExpired
        || chain.losingBlocks.containsKey(slot)
        || faults.faults().stream().anyMatch(fault -> interruptsPublishing(fault, slot));
  }

  private boolean interruptsPublishing(FaultSchedule.Fault fault, long slot) {
    return fault.firstSlot() <= cluster.slot()
        && slot <= fault.lastSlot() + 1
        && switch (fault.kind()) {
          case NATS_ROLLBACK, CRASH -> true;
          case NATS_OUTAGE, NATS_LATENCY -> slot >= nextSlotBefore(fault.firstSlot());
          default -> false;
        };
  }

  /// Only a finalized block can be repaired, because repair requests it by its ID. A failing disk
  /// delays the record of its finality.
  private boolean mayBeCorruptWithoutRepair(long slot) {
    return hasLedger()
        && faults.isActive(Kind.DISK_CORRUPTION, slot, cluster.slot())
        && (slot >= nextSlotBefore(cluster.slot() - 1)
            || faults.isActive(Kind.DISK_WRITE_ERRORS, 0, cluster.slot())
            || faults.isActive(Kind.DISK_STALL, slot, cluster.slot()));
  }

  /// Whether the cluster withheld the block of this slot, or one of the next two blocks, which may
  /// carry its finality certificate. A block in whose place the node may have received another one
  /// does not count among those two.
  private boolean wasWithheld(long slot) {
    int carriers = 0;
    for (long later : chain.blocks.tailMap(slot).keySet()) {
      if (faults.isActive(Kind.WITHHELD, later)) {
        return true;
      }
      boolean mayBeHidden =
          chain.losingBlocks.containsKey(later)
              && (faults.isActive(Kind.EQUIVOCATION, later)
                  || faults.isActive(Kind.MIXED_EQUIVOCATION, later));
      if (later > slot && !mayBeHidden && ++carriers == 2) {
        break;
      }
    }
    return false;
  }

  synchronized long firstSlotEver() {
    return firstSlotEver;
  }

  synchronized long firstSlotOfRun() {
    return firstSlotOfRun;
  }

  /// The slot after the last finalized block or gap that the node has reported.
  synchronized long nextSlot() {
    return nextSlot;
  }

  /// The value of [#nextSlot] before the cluster produced the block of `slot`.
  synchronized long nextSlotBefore(long slot) {
    Map.Entry<Long, Long> entry = nextSlotHistory.lowerEntry(slot);
    return entry == null ? -1 : entry.getValue();
  }

  @Override
  public synchronized void finished(BlockSummary block) {
    trace.accept("complete " + block.slot());
    completedBlocks.add(new BlockRef(block.slot(), block.blockId().orElseThrow()));
  }

  @Override
  public synchronized void finalized(FinalBlock block) {
    if (isRunning) {
      ScriptedBlock expected = Objects.requireNonNull(chain.blocks.get(block.block().slot()));
      assertEquals(expected.ref(), block.block());
      assertEquals(expected.parentSlot(), block.parentSlot());
      assertTrue(
          completedBlocks.contains(expected.ref()),
          "a block must be complete before it is finalized");
      onChainEntry(new ChainEntry.Block(block.block(), block.parentSlot()));
    }
  }

  @Override
  public synchronized void gap(ChainEntry.Gap gap) {
    if (isRunning) {
      for (long slot : chain.blocks.subMap(gap.firstSlot(), gap.lastSlot() + 1).keySet()) {
        // A node without a ledger pauses repair while its streams are overloaded.
        boolean mayHavePaused =
            !hasLedger() && faults.isActive(Kind.STREAM_THREAD_STALL, slot, cluster.slot());
        assertTrue(
            wasWithheld(slot) || mayHavePaused,
            () -> "the node could have avoided the " + gap.describe());
        droppedSlots.add(slot);
      }
      onChainEntry(gap);
    }
  }

  /// Checks that a finalized block or gap continues the chain reported so far, and records it.
  private void onChainEntry(ChainEntry entry) {
    trace.accept(
        entry instanceof ChainEntry.Gap gap ? gap.describe() : "finalized " + entry.lastSlot());
    // After a crash a node may repeat its last chain entries. With a ledger it must not skip one.
    boolean isFirstOfRun = firstSlotOfRun == Long.MAX_VALUE;
    if (!isFirstOfRun || (hasLedger() && nextSlot >= 0 && entry.firstSlot() > nextSlot)) {
      assertEquals(nextSlot, entry.firstSlot(), "finalized blocks and gaps must be consecutive");
    }
    firstSlotOfRun = Math.min(firstSlotOfRun, entry.firstSlot());
    firstSlotEver = Math.min(firstSlotEver, entry.firstSlot());
    nextSlot = entry.lastSlot() + 1;
    nextSlotHistory.put(cluster.slot(), nextSlot);
  }
}
