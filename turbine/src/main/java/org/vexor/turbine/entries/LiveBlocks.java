package org.vexor.turbine.entries;

import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.vexor.base.BoundedMaps;
import org.vexor.solana.Hash;
import org.vexor.solana.entry.BlockComponent;
import org.vexor.solana.entry.BlockComponent.UpdateParent;
import org.vexor.solana.entry.EntryBatchReader;
import org.vexor.turbine.store.ChainEntry;

/// The table of a stream's slots: the open ones, whose blocks are arriving, the recent complete
/// blocks, and how each slot was closed. Each change emits its [StreamEvent]s. Not thread-safe,
/// unless noted.
public final class LiveBlocks {
  /// The `reason` of the [StreamEvent.Dead] event of an abandoned block.
  public static final String ABANDONED = "abandoned: the block is incomplete, invalid or skipped";

  /// The `reason` of the [StreamEvent.Dead] event of a block that its leader aborted.
  public static final String ABORTED = "aborted: the leader ended the slot without a block";

  /// The prefix of the `reason` of the [StreamEvent.Dead] event of a replaced block.
  public static final String REPLACED = "validators agreed on another block, which comes next: ";

  /// The maximum size of each of `complete`, `generations` and `invalidSlots`.
  private static final int MAX_SLOTS = 1_024;

  /// How far a block may be ahead of the estimate of the cluster's slot.
  private static final int MAX_SLOTS_AHEAD = 32;

  private static final int GENERATION_BITS = 8;

  private static final System.Logger LOG = System.getLogger(LiveBlocks.class.getName());

  /// The minimum number of slots between two warnings about unknown block markers: about an hour.
  private static final int WARNING_INTERVAL_SLOTS = 10_000;

  private final Consumer<StreamEvent> eventSink;
  private final Consumer<StreamEvent.Batch> pieceSink;
  private final LongSupplier clusterSlot;
  private final long maxBytes;
  private final AtomicLong unknownFormats = new AtomicLong();
  private final NavigableMap<Long, SlotBatches> open = new TreeMap<>();
  private final NavigableMap<Long, StreamBlock> complete = new TreeMap<>();
  private final EntryBatchReader reader = new EntryBatchReader();
  final ClosedSlots closed = new ClosedSlots();

  /// For each slot, the number of times that its block was replaced or changed its parent.
  private final NavigableMap<Long, Integer> generations = new TreeMap<>();

  private final NavigableSet<Long> invalidSlots = new ConcurrentSkipListSet<>();
  private long openedCount;
  private long completeBytes;
  private long nextWarningSlot;
  private long lastGapSlot = -1;
  private volatile long highestSlot = -1;
  private volatile long finalizedSlot = -1;

  /// Creates an instance without blocks.
  ///
  /// @param eventSink receives each event
  /// @param pieceSink receives the next entries of an incomplete batch. The pieces of a batch are
  ///   consecutive from its first entry, and the batch's event later repeats them
  /// @param clusterSlot supplies the upper bound for [#newestSlot]
  /// @param maxBytes the memory limit for complete blocks; it should be large enough to hold a
  ///   block until it is finalized
  public LiveBlocks(
      Consumer<StreamEvent> eventSink,
      Consumer<StreamEvent.Batch> pieceSink,
      LongSupplier clusterSlot,
      long maxBytes) {
    this.clusterSlot = clusterSlot;
    this.maxBytes = maxBytes;
    this.eventSink = eventSink;
    this.pieceSink = pieceSink;
  }

  /// Records that the slot's block failed verification. Call it before [#finished]. Thread-safe.
  void markInvalid(long slot) {
    BoundedMaps.addEvictingLowest(invalidSlots, slot, MAX_SLOTS);
  }

  /// Opens a slot, when the first data shred of its block arrives.
  public void started(long slot, long parentSlot) {
    open.put(slot, new SlotBatches(new StreamBlock(slot, parentSlot), openedCount++, this));
    closed.remove(slot);
    if (slot > highestSlot) {
      highestSlot = slot;
    }
    eventSink.accept(new StreamEvent.Started(slot, bankId(slot), parentSlot));
  }

  /// Adds a complete batch to an open block. Batches may be out of order.
  ///
  /// @param bytes the contents of the data shreds from `firstShred` to `lastShred`, inclusive
  public void batch(long slot, int firstShred, int lastShred, byte[] bytes, int length) {
    SlotBatches arriving = Objects.requireNonNull(open.get(slot));
    StreamBlock block = arriving.block;
    int emittedCount = block.batches().size();
    switch (block.add(firstShred, lastShred, bytes, length, reader)) {
      case UpdateParent update -> {
        long clearedBankId = bankId(slot);
        nextGeneration(slot);
        eventSink.accept(
            new StreamEvent.ParentUpdated(
                slot, clearedBankId, bankId(slot), block.parent(), firstShred, update));
        emittedCount = 0;
      }
      case BlockComponent.Unknown unknown -> reportUnknownMarker(slot, unknown);
      // If an earlier batch is still missing, emit this one now, without its position.
      default ->
          block
              .outOfOrderBatch(firstShred)
              .ifPresent(
                  batch -> eventSink.accept(batchEvent(block, batch, true, arriving.receivedNs)));
    }
    for (StreamBlock.Batch batch : block.batches().subList(emittedCount, block.batches().size())) {
      eventSink.accept(
          batchEvent(block, batch, batch.firstShred() == firstShred, arriving.receivedNs));
    }
  }

  /// @param lastShred the last data shred of the FEC set in which the piece ends
  /// @param bytes the piece, in the format of a batch; copied
  void piece(
      long slot, int firstShred, int lastShred, int precedingEntries, byte[] bytes, int length) {
    byte[] copy = Arrays.copyOf(bytes, length);
    pieceSink.accept(
        new StreamEvent.Batch(
            slot,
            bankId(slot),
            firstShred,
            lastShred,
            true,
            -1,
            -1,
            precedingEntries,
            Objects.requireNonNull(open.get(slot)).receivedNs,
            copy));
  }

  private void reportUnknownMarker(long slot, BlockComponent.Unknown marker) {
    unknownFormats.incrementAndGet();
    if (newestSlot() >= nextWarningSlot) {
      nextWarningSlot = newestSlot() + WARNING_INTERVAL_SLOTS;
      LOG.log(
          Level.WARNING,
          "streams: slot %d has a block marker (kind %d) of an unknown format; upgrade Vexor"
              .formatted(slot, marker.kind()));
    }
  }

  private StreamEvent.Batch replayEvent(StreamBlock block, StreamBlock.Batch batch) {
    return batchEvent(block, batch, true, StreamEvent.NO_TIME);
  }

  private StreamEvent.Batch batchEvent(
      StreamBlock block, StreamBlock.Batch batch, boolean isFirstEvent, long receivedNs) {
    return new StreamEvent.Batch(
        block.slot(),
        bankId(block.slot()),
        batch.firstShred(),
        batch.lastShred(),
        isFirstEvent,
        batch.firstEntry(),
        batch.firstTransaction(),
        0,
        receivedNs,
        batch.bytes());
  }

  private StreamEvent completedEvent(StreamBlock block) {
    long slot = block.slot();
    long nextSlot = isPremature(slot) ? newestSlot() : slot + 1;
    return new StreamEvent.Completed(
        slot,
        bankId(slot),
        block.parent(),
        block.parentId(),
        block.id(),
        block.blockhash(),
        block.batches().size(),
        block.entries(),
        block.transactions(),
        block.voidBefore(),
        block.footer(),
        block.isValid(),
        open.isEmpty() ? nextSlot : Math.min(nextSlot, open.firstKey()));
  }

  /// Returns the events that replay a block. For an open block, they cover the batches that have
  /// arrived so far.
  public List<StreamEvent> events(StreamBlock block) {
    List<StreamEvent> events = new ArrayList<>();
    events.add(new StreamEvent.Started(block.slot(), bankId(block.slot()), block.parent()));
    block.batches().forEach(batch -> events.add(replayEvent(block, batch)));
    block.outOfOrderBatches().forEach(batch -> events.add(replayEvent(block, batch)));
    if (block.isComplete()) {
      events.add(completedEvent(block));
    }
    return events;
  }

  /// Completes an open block, all of whose batches have been added.
  public void finished(long slot, Optional<Hash> blockId) {
    StreamBlock block = Objects.requireNonNull(open.get(slot)).block;
    remove(slot);
    closed.setDelivered(slot, blockId.orElse(Hash.ZERO));
    block.markComplete(blockId, !invalidSlots.remove(slot));
    complete.put(slot, block);
    completeBytes += block.bytes();
    while (complete.size() > 1 && (completeBytes > maxBytes || complete.size() > MAX_SLOTS)) {
      remove(complete.firstKey());
    }
    eventSink.accept(completedEvent(block));
  }

  private void remove(long slot) {
    open.remove(slot);
    StreamBlock block = complete.remove(slot);
    completeBytes -= block == null ? 0 : block.bytes();
  }

  /// Retracts an open block, or a complete one that the chain does not contain.
  public void abandoned(long slot) {
    // An open block may only have lost shreds, and still be complete in the ledger.
    if (!open.containsKey(slot)) {
      closed.setSkipped(slot);
    }
    closed.setAbandoned(slot);
    retractBlock(slot, ABANDONED, Optional.empty());
  }

  /// Retracts an open block that its leader has aborted.
  public void aborted(long slot) {
    closed.setAbandoned(slot);
    retractBlock(slot, ABORTED, Optional.empty());
  }

  /// Retracts an open block, and reports it as a gap.
  void lost(long slot, ChainEntry.Reason reason) {
    closed.setLost(slot);
    retractBlock(slot, ABANDONED, Optional.empty());
    gap(new ChainEntry.Gap(slot, slot, reason));
  }

  /// Makes way for the block that validators have chosen for the slot. The retraction is emitted
  /// only if the slot is closed, or contents of it have been emitted.
  public void replaced(long slot, Hash blockId) {
    SlotBatches arriving = open.remove(slot);
    if (closed.reopen(slot) || (arriving != null && arriving.hasEmitted())) {
      retractBlock(slot, REPLACED + blockId, Optional.of(blockId));
      nextGeneration(slot);
    }
  }

  private void retractBlock(long slot, String reason, Optional<Hash> replacement) {
    remove(slot);
    invalidSlots.remove(slot);
    eventSink.accept(new StreamEvent.Dead(slot, bankId(slot), reason, replacement));
  }

  private void nextGeneration(long slot) {
    BoundedMaps.putEvictingLowest(
        generations, slot, generations.getOrDefault(slot, 0) + 1, MAX_SLOTS);
  }

  /// Reports the next block of the finalized chain.
  public void finalized(long slot, Hash blockId) {
    finalizedSlot = slot;
    long parent = find(slot).map(StreamBlock::parent).orElse(-1L);
    eventSink.accept(new StreamEvent.Finalized(slot, bankId(slot), parent, blockId));
  }

  /// Reports the next gap of the finalized chain, or blocks that the stream itself has lost.
  public void gap(ChainEntry.Gap gap) {
    boolean isFinalizedChainGap =
        gap.reason() != ChainEntry.Reason.OVERLOADED
            && gap.reason() != ChainEntry.Reason.UNREADABLE;
    if (isFinalizedChainGap) {
      finalizedSlot = gap.lastSlot();
    } else {
      lastGapSlot = Math.max(lastGapSlot, Math.min(gap.lastSlot(), newestSlot()));
    }
    // Unreadable blocks are counted here rather than when `batch` receives a batch that cannot be
    // parsed (`Refused`), because such a batch can also result from mixing the shreds of two valid
    // blocks of one slot.
    if (gap.reason() == ChainEntry.Reason.UNREADABLE) {
      unknownFormats.incrementAndGet();
    }
    eventSink.accept(new StreamEvent.Gap(gap, isFinalizedChainGap));
  }

  /// Reports blocks that were lost while finality cannot be verified.
  public void unverifiedGap(ChainEntry.Gap gap) {
    eventSink.accept(new StreamEvent.Gap(gap, false));
  }

  /// The ID of the current version of a slot's block. The high bits hold the slot, and the low
  /// [#GENERATION_BITS] bits hold the number of times that the block was replaced or changed its
  /// parent. It is meaningful only within this process.
  public long bankId(long slot) {
    return (slot << GENERATION_BITS) + generations.getOrDefault(slot, 0);
  }

  public boolean isOpen(long slot) {
    return open.containsKey(slot);
  }

  /// The blocks that are arriving, from this slot on.
  public List<StreamBlock> openFrom(long slot) {
    return open.tailMap(slot).values().stream().map(each -> each.block).toList();
  }

  /// The open slots, in ascending order. Do not modify.
  Collection<SlotBatches> openSlots() {
    return open.values();
  }

  @Nullable SlotBatches openSlot(long slot) {
    return open.get(slot);
  }

  /// Recent complete blocks, by slot. Do not modify.
  public NavigableMap<Long, StreamBlock> complete() {
    return complete;
  }

  /// The slots of the recent complete blocks above `slot`. Do not modify.
  public Set<Long> completeSlotsAfter(long slot) {
    return complete.navigableKeySet().tailSet(slot, false);
  }

  /// Whether the slot's complete block was retracted because the chain does not contain it. The
  /// ledger keeps such a block, and records no chain while finality cannot be verified.
  public boolean isSkipped(long slot) {
    return closed.isSkipped(slot);
  }

  /// The block of a slot, if it is arriving or was completed recently.
  public Optional<StreamBlock> find(long slot) {
    SlotBatches arriving = open.get(slot);
    return Optional.ofNullable(arriving == null ? complete.get(slot) : arriving.block);
  }

  /// Returns the events that replay the block with this slot and ID, if it is complete and still in
  /// memory; otherwise an empty list.
  public List<StreamEvent> events(long slot, Hash blockId) {
    return find(slot).filter(block -> block.hasId(blockId)).map(this::events).orElse(List.of());
  }

  /// Returns the batches of a complete block if it is still in memory; otherwise an empty list. The
  /// block is identified by its blockhash, since it has no ID under Tower consensus.
  public List<StreamEvent.Batch> batches(StreamEvent.Completed completed) {
    StreamBlock block = complete.get(completed.slot());
    return block == null || !block.blockhash().equals(completed.blockhash())
        ? List.of()
        : block.batches().stream().map(batch -> replayEvent(block, batch)).toList();
  }

  /// The highest slot whose block was unreadable or dropped by overload; negative if there is none.
  /// The live events do not repeat such a gap when the block is finalized.
  public long lastGapSlot() {
    return lastGapSlot;
  }

  /// The number of unreadable blocks and unknown block markers. Thread-safe.
  public long unknownFormats() {
    return unknownFormats.get();
  }

  /// The highest slot received since start-up, capped at the cluster's current slot because a
  /// leader can send its blocks long before their slots. Negative before the first block.
  /// Thread-safe.
  public long newestSlot() {
    long highest = highestSlot;
    return highest < 0 ? highest : Math.min(highest, clusterSlot.getAsLong());
  }

  /// Whether a leader has sent the block of this slot long before the slot. Such a block says
  /// nothing about the slots before it.
  public boolean isPremature(long slot) {
    return highestSlot >= slot && slot - newestSlot() > MAX_SLOTS_AHEAD;
  }

  /// The last slot of the finalized chain as reported since start-up; negative before the first
  /// report. Thread-safe.
  public long finalizedSlot() {
    return finalizedSlot;
  }
}
