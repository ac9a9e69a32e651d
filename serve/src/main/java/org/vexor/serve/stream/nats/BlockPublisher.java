package org.vexor.serve.stream.nats;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import org.vexor.base.BoundedMaps;
import org.vexor.serve.stream.nats.NatsWriter.BatchRef;
import org.vexor.solana.Hash;
import org.vexor.turbine.entries.StreamEvent;

/// Publishes the batches and statuses of blocks. `complete` and `final` are published only when the
/// stream has every batch of the block. For consumers that apply the statuses in order instead of
/// reading the list in `final`, a block that shares its slot with another is published again after
/// `replaced`. A method that throws may be called again. Only the counters are thread-safe.
final class BlockPublisher {
  /// The block of a slot that this node publishes live.
  private static final class LiveBlock {
    /// The batches by first shred, without the voided ones.
    final NavigableMap<Integer, BatchRef> batches = new TreeMap<>();

    /// The block's ID, if it replaces another block.
    Optional<Hash> replacement = Optional.empty();

    /// Present once `complete` is queued.
    Optional<StreamEvent.Completed> completion = Optional.empty();

    boolean isCountedAsLost;
  }

  private static final System.Logger LOG = System.getLogger(BlockPublisher.class.getName());
  private static final int MAX_SLOTS = 4_096;

  /// The number of slots whose missing parts were published at finalization.
  final AtomicLong refilledSlots = new AtomicLong();

  /// The number of slots that could not be published.
  final AtomicLong lostSlots = new AtomicLong();

  /// Whether a slot was lost after the last block that was published whole. Confined to the
  /// publishing thread. It also suppresses further warnings about lost slots.
  boolean isLosingSlots;

  private final NatsWriter writer;
  private final StreamFollower follower;
  private final StreamContents stream;
  private final boolean hasLedger;
  private final BooleanSupplier canRefill;
  private final Map<Long, LiveBlock> liveBlocks = BoundedMaps.lru(MAX_SLOTS);

  /// The complete blocks whose batches are not acknowledged yet.
  private final List<StreamEvent.Completed> unacknowledged = new ArrayList<>();

  /// Creates a publisher.
  ///
  /// @param canRefill whether the ledger supplies an incomplete block once it is finalized
  BlockPublisher(
      NatsWriter writer, StreamFollower follower, boolean hasLedger, BooleanSupplier canRefill) {
    this.writer = writer;
    this.follower = follower;
    this.stream = follower.contents;
    this.hasLedger = hasLedger;
    this.canRefill = canRefill;
  }

  private LiveBlock liveBlock(long slot) {
    return liveBlocks.computeIfAbsent(slot, _ -> new LiveBlock());
  }

  /// Queues the messages for an event of a block that is not finalized.
  void publishLive(StreamEvent event) throws IOException, InterruptedException {
    long slot = event.slot();
    if (writer.isFull() || unacknowledged.stream().anyMatch(block -> block.slot() == slot)) {
      flush();
    }
    LiveBlock block = liveBlock(slot);
    switch (event) {
      case StreamEvent.Batch batch -> {
        var ref = BatchRef.of(batch);
        block.batches.put(batch.firstShred(), ref);
        queueIfMissing(batch, ref, block.replacement);
      }
      case StreamEvent.ParentUpdated update ->
          writer.queueVoided(slot, update.firstShred(), block.replacement);
      case StreamEvent.Completed completed -> unacknowledged.add(completed);
      case StreamEvent.Dead dead -> {
        dead.replacement()
            .ifPresentOrElse(
                id -> writer.queueReplaced(slot, id),
                () -> writer.queueAbandoned(slot, block.replacement));
        block.replacement = dead.replacement().or(() -> block.replacement);
        block.batches.clear();
        block.completion = Optional.empty();
      }
      default -> {}
    }
    queueCompletions();
  }

  private void queueIfMissing(StreamEvent.Batch batch, BatchRef ref, Optional<Hash> replacement) {
    StreamContents.Batch known = stream.slot(batch.slot()).batches.get(ref.id(replacement));
    // An expired batch of the first block is published again after `replaced`. A replacement has no
    // further ID, so its expired batches are sent again under the same one.
    if (known == null || (replacement.isPresent() && follower.isRemoved(known.sequence()))) {
      writer.queueBatch(batch, ref, replacement);
    }
  }

  /// Publishes the queued messages, and queues the statuses that were waiting for them.
  void flush() throws IOException, InterruptedException {
    writer.flush();
    queueCompletions();
  }

  /// Queues `complete` or `abandoned` for each complete block whose batches were all sent.
  private void queueCompletions() {
    for (StreamEvent.Completed completed : List.copyOf(unacknowledged)) {
      long slot = completed.slot();
      if (writer.hasQueued(slot)) {
        continue;
      }
      unacknowledged.remove(completed);
      if (stream.isDecided(slot)) {
        continue;
      }
      LiveBlock block = liveBlock(slot);
      block.batches.headMap(completed.voidBefore()).clear();
      if (block.batches.size() == completed.batches()
          && find(slot, block.batches.values(), block.replacement).isPresent()) {
        writer.queueComplete(completed, completed.id(), block.replacement);
        block.completion = Optional.of(completed);
        isLosingSlots = false;
      } else {
        writer.queueAbandoned(slot, block.replacement);
        if (!canRefill.getAsBoolean()) {
          recordLostSlot(slot);
        }
      }
    }
  }

  /// Finds batches in the stream; empty unless it has them all.
  private Optional<List<StreamContents.Batch>> find(
      long slot, Collection<BatchRef> refs, Optional<Hash> replacement) {
    List<StreamContents.Batch> found = new ArrayList<>();
    for (BatchRef ref : refs) {
      StreamContents.Batch batch = stream.slot(slot).batches.get(ref.id(replacement));
      if (batch == null || !isCopy(batch, ref)) {
        return Optional.empty();
      }
      found.add(
          new StreamContents.Batch(batch.sequence(), ref.firstShred(), Optional.of(ref.sha256())));
    }
    return Optional.of(found);
  }

  /// Whether a consumer can read `ref` from a batch with its ID. If the digest is unknown, the
  /// consumer's own check of the digest in `final` remains.
  private boolean isCopy(StreamContents.Batch batch, BatchRef ref) {
    return !follower.isRemoved(batch.sequence())
        && batch.sha256().map(ref.sha256()::equals).orElse(true);
  }

  /// The parent of the block that was completed live in this slot; negative if there is none.
  long parent(long slot) throws IOException, InterruptedException {
    if (writer.hasQueued(slot)) {
      flush();
    }
    return liveBlock(slot).completion.map(StreamEvent.Completed::parent).orElse(-1L);
  }

  /// Publishes what the stream lacks of a finalized block, and then `final`.
  ///
  /// @return whether the stream now has that status
  boolean publishFinal(NatsEvent.FinalizedBlock event) throws IOException, InterruptedException {
    long slot = event.block().slot();
    Hash id = event.block().id();
    if (writer.hasQueued(slot) && !stream.isFinal(slot, id)) {
      flush();
    }
    // The second attempt replaces a conflicting batch that the first one has revealed.
    for (int attempt = 0; attempt < 2 && !isFinalAfterCatchUp(slot, id); attempt++) {
      if (tryPublishFinal(slot, id, event.contents())) {
        break;
      }
    }
    if (!stream.isFinal(slot, id)) {
      return false;
    }
    isLosingSlots = false;
    liveBlocks.keySet().removeIf(each -> each <= slot);
    queueCompletions();
    return true;
  }

  private boolean isFinalAfterCatchUp(long slot, Hash id) throws IOException, InterruptedException {
    follower.catchUp();
    return stream.isFinal(slot, id);
  }

  /// Returns false if the stream still lacks a batch, or refuses the status.
  ///
  /// @param contents the block's events; if empty, only the batches that were published live count
  private boolean tryPublishFinal(long slot, Hash id, List<StreamEvent> contents)
      throws IOException, InterruptedException {
    follower.checkRetention(slot);
    LiveBlock live = liveBlock(slot);
    Optional<StreamEvent.Completed> liveCompletion =
        live.completion.filter(block -> block.id().equals(Optional.of(id)));
    if (contents.isEmpty() && liveCompletion.isEmpty()) {
      return false;
    }
    var block = liveCompletion.orElseGet(() -> (StreamEvent.Completed) contents.getLast());
    List<StreamEvent.Batch> batches =
        contents.stream()
            .filter(StreamEvent.Batch.class::isInstance)
            .map(StreamEvent.Batch.class::cast)
            .toList();
    List<BatchRef> refs =
        liveCompletion.isPresent()
            ? List.copyOf(live.batches.values())
            : batches.stream().map(BatchRef::of).toList();
    Optional<Hash> replacement = Optional.of(id).filter(_ -> hasConflict(block, refs));
    boolean isRefill =
        liveCompletion.isEmpty()
            || !live.replacement.equals(replacement)
            || find(slot, refs, replacement).isEmpty();
    if (isRefill && (contents.isEmpty() || !refill(block, batches, refs, replacement))) {
      return false;
    }
    Optional<List<StreamContents.Batch>> stored = find(slot, refs, replacement);
    if (stream.isFinal(slot, id) || stored.isEmpty()) {
      return false;
    }
    if (isRefill) {
      writer.queueComplete(block, Optional.of(id), replacement);
      refilledSlots.incrementAndGet();
    }
    for (long skipped : stream.slotsWithBatches(block.parent() + 1, slot - 1)) {
      writer.queueAbandoned(skipped, liveBlock(skipped).replacement);
    }
    return writer.publishFinal(block, id, stored.get());
  }

  /// Publishes the batches that the stream lacks, and returns false if that reveals a conflict.
  private boolean refill(
      StreamEvent.Completed block,
      List<StreamEvent.Batch> batches,
      List<BatchRef> refs,
      Optional<Hash> replacement)
      throws IOException, InterruptedException {
    replacement.ifPresent(id -> writer.queueReplaced(block.slot(), id));
    if (block.voidBefore() > 0) {
      writer.queueVoided(block.slot(), block.voidBefore(), replacement);
    }
    for (int i = 0; i < batches.size(); i++) {
      queueIfMissing(batches.get(i), refs.get(i), replacement);
    }
    if (writer.hasQueued(block.slot())) {
      flush();
      follower.catchUp();
    }
    return replacement.isPresent() || !hasConflict(block, refs);
  }

  /// Whether the slot has messages that would make a consumer hold anything but these batches.
  private boolean hasConflict(StreamEvent.Completed block, List<BatchRef> refs) {
    StreamContents.Slot slot = stream.slot(block.slot());
    Map<String, BatchRef> expected =
        refs.stream().collect(Collectors.toMap(BatchRef::baseId, ref -> ref));
    return slot.isReplaced
        || slot.voidBefore > block.voidBefore()
        || slot.batches.entrySet().stream()
            .filter(batch -> batch.getValue().firstShred() >= block.voidBefore())
            .anyMatch(
                batch -> {
                  BatchRef ref = expected.get(batch.getKey());
                  return ref == null || !isCopy(batch.getValue(), ref);
                });
  }

  /// Counts a slot as lost, once, and warns.
  void recordLostSlot(long slot) {
    if (!isLosingSlots) {
      String hint = hasLedger ? "" : "; use --ledger to republish them";
      String reason =
          writer.lastRefusal.isEmpty() ? "batches are missing" + hint : writer.lastRefusal;
      LOG.log(Level.WARNING, "NATS: cannot publish slot " + slot + ": " + reason);
      isLosingSlots = true;
    }
    LiveBlock block = liveBlock(slot);
    lostSlots.addAndGet(block.isCountedAsLost ? 0 : 1);
    block.isCountedAsLost = true;
  }

  /// Forgets the blocks of these slots, and their queued messages.
  void discard(LongPredicate slots) {
    writer.discard(slots);
    liveBlocks.keySet().removeIf(slots::test);
    unacknowledged.removeIf(block -> slots.test(block.slot()));
  }
}
