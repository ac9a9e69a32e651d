package org.vexor.serve.stream.history;

import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.vexor.base.BoundedMaps;
import org.vexor.solana.Hash;
import org.vexor.solana.entry.BlockComponent;
import org.vexor.solana.entry.BlockComponent.UpdateParent;
import org.vexor.turbine.entries.EntryListener;
import org.vexor.turbine.store.ChainEntry;

/// Converts the entry batches of arriving blocks to [StreamEvent]s. It holds the open blocks, which
/// are still arriving, and the most recent complete blocks.
public final class LiveBlocks implements EntryListener {
  /// The `reason` of the [StreamEvent.Dead] event of an abandoned block.
  public static final String ABANDONED = "abandoned: the block is incomplete, invalid or skipped";

  /// The `reason` of the [StreamEvent.Dead] event of a block that its leader aborted.
  public static final String ABORTED = "aborted: the leader ended the slot without a block";

  /// The prefix of the `reason` of the [StreamEvent.Dead] event of a replaced block.
  public static final String REPLACED = "validators agreed on another block, which comes next: ";

  /// The maximum size of each of `complete`, `generations` and `invalidSlots`.
  private static final int MAX_SLOTS = 1_024;

  /// The maximum size of `skippedSlots`.
  private static final int MAX_SKIPPED_SLOTS = 65_536;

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
  private final NavigableMap<Long, StreamBlock> open = new TreeMap<>();
  private final NavigableMap<Long, StreamBlock> complete = new TreeMap<>();

  /// For each slot, the number of times that its block was replaced or changed its parent.
  private final NavigableMap<Long, Integer> generations = new TreeMap<>();

  /// See [#isSkipped].
  private final NavigableSet<Long> skippedSlots = new TreeSet<>();

  private final NavigableSet<Long> invalidSlots = new ConcurrentSkipListSet<>();
  private long completeBytes;
  private long nextWarningSlot;
  private long lastGapSlot = -1;
  private volatile long highestSlot = -1;
  private volatile long finalizedSlot = -1;

  /// Creates an instance without blocks.
  ///
  /// @param eventSink receives each event
  /// @param pieceSink receives each piece of an incomplete batch
  /// @param clusterSlot supplies the upper bound for [#newestSlot]
  /// @param maxBytes the memory limit for complete blocks; it should be large enough to hold a
  ///   block until it is finalized
  LiveBlocks(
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
  public void markInvalid(long slot) {
    BoundedMaps.addEvictingLowest(invalidSlots, slot, MAX_SLOTS);
  }

  @Override
  public void started(long slot, long parentSlot) {
    var block = new StreamBlock(slot, parentSlot);
    open.put(slot, block);
    skippedSlots.remove(slot);
    if (slot > highestSlot) {
      highestSlot = slot;
    }
    eventSink.accept(new StreamEvent.Started(slot, bankId(slot), parentSlot));
  }

  @Override
  public void entries(long slot, int firstIndex, int lastIndex, byte[] bytes, int length) {
    StreamBlock block = Objects.requireNonNull(open.get(slot));
    int emittedCount = block.batches().size();
    StreamBlock.Batch batch = block.add(firstIndex, lastIndex, Arrays.copyOf(bytes, length));
    // If an earlier batch is still missing, emit this batch now without its position in the block.
    if (block.batches().size() == emittedCount) {
      eventSink.accept(batchEvent(block, batch, true));
    }
    emitOrderedBatches(block, emittedCount, firstIndex);
  }

  @Override
  public void piece(
      long slot, int firstIndex, int lastIndex, int precedingEntries, byte[] bytes, int length) {
    pieceSink.accept(
        new StreamEvent.Batch(
            slot,
            bankId(slot),
            firstIndex,
            lastIndex,
            true,
            -1,
            -1,
            precedingEntries,
            Arrays.copyOf(bytes, length)));
  }

  @Override
  public void marker(long slot, int firstIndex, int lastIndex, BlockComponent component) {
    StreamBlock block = Objects.requireNonNull(open.get(slot));
    int emittedCount = block.batches().size();
    block.add(firstIndex, lastIndex, component);
    switch (component) {
      case UpdateParent update -> {
        long clearedBankId = bankId(slot);
        nextGeneration(slot);
        eventSink.accept(
            new StreamEvent.ParentUpdated(
                slot, clearedBankId, bankId(slot), block.parent(), firstIndex, update));
        emittedCount = 0;
      }
      case BlockComponent.Unknown unknown -> reportUnknownMarker(slot, unknown);
      default -> {}
    }
    emitOrderedBatches(block, emittedCount, firstIndex);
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

  /// Emits an event for each batch whose position in the block has just become known.
  ///
  /// @param fromIndex the index in [StreamBlock#batches] of the first such batch
  /// @param arrivedFirstShred the first shred index of the batch or marker that has just arrived
  private void emitOrderedBatches(StreamBlock block, int fromIndex, int arrivedFirstShred) {
    for (StreamBlock.Batch batch : block.batches().subList(fromIndex, block.batches().size())) {
      eventSink.accept(batchEvent(block, batch, batch.firstShred() == arrivedFirstShred));
    }
  }

  private StreamEvent.Batch batchEvent(
      StreamBlock block, StreamBlock.Batch batch, boolean isFirstEvent) {
    return new StreamEvent.Batch(
        block.slot(),
        bankId(block.slot()),
        batch.firstShred(),
        batch.lastShred(),
        isFirstEvent,
        batch.firstEntry(),
        batch.firstTransaction(),
        0,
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
  List<StreamEvent> events(StreamBlock block) {
    List<StreamEvent> events = new ArrayList<>();
    events.add(new StreamEvent.Started(block.slot(), bankId(block.slot()), block.parent()));
    block.batches().forEach(batch -> events.add(batchEvent(block, batch, true)));
    block.outOfOrderBatches().forEach(batch -> events.add(batchEvent(block, batch, true)));
    if (block.isComplete()) {
      events.add(completedEvent(block));
    }
    return events;
  }

  /// Does nothing, because [#marker] handles the `UpdateParent` marker that voids the batches.
  @Override
  public void voided(long slot, int beforeIndex) {}

  @Override
  public void finished(long slot, Optional<Hash> blockId) {
    StreamBlock block = Objects.requireNonNull(open.get(slot));
    remove(slot);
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

  @Override
  public void abandoned(long slot) {
    // An open block may only have lost shreds, and still be complete in the ledger.
    if (!open.containsKey(slot)) {
      BoundedMaps.addEvictingLowest(skippedSlots, slot, MAX_SKIPPED_SLOTS);
    }
    retractBlock(slot, ABANDONED, Optional.empty());
  }

  @Override
  public void aborted(long slot) {
    retractBlock(slot, ABORTED, Optional.empty());
  }

  @Override
  public void replaced(long slot, Hash blockId) {
    retractBlock(slot, REPLACED + blockId, Optional.of(blockId));
    nextGeneration(slot);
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

  @Override
  public void finalized(long slot, Hash blockId) {
    finalizedSlot = slot;
    long parent = find(slot).map(StreamBlock::parent).orElse(-1L);
    eventSink.accept(new StreamEvent.Finalized(slot, bankId(slot), parent, blockId));
  }

  @Override
  public void gap(ChainEntry.Gap gap) {
    boolean isFinalizedChainGap =
        gap.reason() != ChainEntry.Reason.OVERLOADED
            && gap.reason() != ChainEntry.Reason.UNREADABLE;
    if (isFinalizedChainGap) {
      finalizedSlot = gap.lastSlot();
    } else {
      lastGapSlot = Math.max(lastGapSlot, Math.min(gap.lastSlot(), newestSlot()));
    }
    // Unreadable blocks are counted here rather than when `marker` receives a batch that cannot be
    // parsed (`Refused`), because such a batch can also result from mixing the shreds of two valid
    // blocks of one slot.
    if (gap.reason() == ChainEntry.Reason.UNREADABLE) {
      unknownFormats.incrementAndGet();
    }
    eventSink.accept(new StreamEvent.Gap(gap, isFinalizedChainGap));
  }

  @Override
  public void unverifiedGap(ChainEntry.Gap gap) {
    eventSink.accept(new StreamEvent.Gap(gap, false));
  }

  /// The ID of the current version of a slot's block. The high bits hold the slot, and the low
  /// [#GENERATION_BITS] bits hold the number of times that the block was replaced or changed its
  /// parent. It is meaningful only within this process.
  long bankId(long slot) {
    return (slot << GENERATION_BITS) + generations.getOrDefault(slot, 0);
  }

  /// The blocks that are arriving, by slot. Do not modify.
  NavigableMap<Long, StreamBlock> open() {
    return open;
  }

  /// Recent complete blocks, by slot. Do not modify.
  NavigableMap<Long, StreamBlock> complete() {
    return complete;
  }

  /// The slots of the recent complete blocks above `slot`. Do not modify.
  public Set<Long> completeSlotsAfter(long slot) {
    return complete.navigableKeySet().tailSet(slot, false);
  }

  /// Whether the slot's complete block was retracted because the chain does not contain it. The
  /// ledger keeps such a block, and records no chain while finality cannot be verified.
  boolean isSkipped(long slot) {
    return skippedSlots.contains(slot);
  }

  /// The block of a slot, if it is arriving or was completed recently.
  Optional<StreamBlock> find(long slot) {
    return Optional.ofNullable(open.getOrDefault(slot, complete.get(slot)));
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
        : block.batches().stream().map(batch -> batchEvent(block, batch, true)).toList();
  }

  /// The highest slot whose block was unreadable or dropped by overload; negative if there is none.
  /// The live events do not repeat such a gap when the block is finalized.
  long lastGapSlot() {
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
  boolean isPremature(long slot) {
    return highestSlot >= slot && slot - newestSlot() > MAX_SLOTS_AHEAD;
  }

  /// The last slot of the finalized chain as reported since start-up; negative before the first
  /// report. Thread-safe.
  public long finalizedSlot() {
    return finalizedSlot;
  }
}
