package org.vexor.serve.stream.nats;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.vexor.serve.stream.history.StreamEvent;
import org.vexor.solana.Hash;
import org.vexor.turbine.store.ChainEntry;

/// Decides which NATS messages to publish for each event. The status `complete` is published only
/// when the server has acknowledged all batches of the slot. The status `final` is published only
/// when a consumer that applies all messages of the slot ends up with exactly the finalized block.
/// An event that failed with an exception can be published again. Only the counters are
/// thread-safe.
///
/// The checkpoint is the slot up to which the finalized chain has been published.
final class NatsPublisher {
  private static final System.Logger LOG = System.getLogger(NatsPublisher.class.getName());

  final AtomicLong refilled = new AtomicLong();
  final AtomicLong lostSlots = new AtomicLong();
  final AtomicLong gaps = new AtomicLong();
  final AtomicLong rollbacks = new AtomicLong();
  final NatsWriter writer;

  private final Broker broker;
  private final String prefix;
  private final Optional<LongConsumer> rewind;
  private final long finalizedAtStart;
  private final StreamContents contents;

  /// The slots that the server lost and the ledger cannot restore. They are kept here until they
  /// have been published as a gap.
  private Optional<ChainEntry.Gap> unreportedGap = Optional.empty();

  private boolean hasAdvancedCheckpoint;
  private boolean hasLoggedLoss;

  /// Creates a publisher.
  ///
  /// @param prefix the prefix of the subjects
  /// @param rewind restarts the replay of the ledger's finalized chain at a slot; empty without a
  ///   ledger
  /// @param finalizedAtStart the last slot of that chain at start-up; negative if the chain is
  ///   empty or absent
  /// @param checkpoint the checkpoint that the previous run saved locally
  NatsPublisher(
      Broker broker,
      String prefix,
      Optional<LongConsumer> rewind,
      long finalizedAtStart,
      long checkpoint) {
    this.broker = broker;
    this.prefix = prefix;
    this.rewind = rewind;
    this.finalizedAtStart = finalizedAtStart;
    writer = new NatsWriter(broker, prefix, checkpoint);
    contents = writer.contents;
  }

  /// Detects lost messages and recovers the checkpoint from the stream. Call after every
  /// connection.
  void connected() throws IOException, InterruptedException {
    writer.acks.verify(broker).ifPresent(this::onRollback);
    if (rewind.isPresent() && writer.acks.highest() == 0) {
      // The stream has no message of this run yet, so read the checkpoint of earlier runs from it.
      long limit = hasAdvancedCheckpoint ? writer.checkpoint : finalizedAtStart;
      broker
          .lastHeader(prefix + ".slots", NatsWriter.CHECKPOINT_HEADER)
          .filter(text -> text.matches("[0-9]{1,18}"))
          .ifPresent(text -> writer.checkpoint = Math.min(Long.parseLong(text), limit));
      restartChain();
    }
    if (unreportedGap.isPresent()) {
      gap(unreportedGap.get(), false);
      unreportedGap = Optional.empty();
    }
  }

  private void restartChain() {
    rewind.orElseThrow().accept(writer.checkpoint < 0 ? -1 : writer.checkpoint + 1);
  }

  private void onRollback(AckHistory.Loss loss) {
    rollbacks.incrementAndGet();
    contents.clear();
    // The finalized chain that can replace the messages may date from an earlier run.
    boolean canRefill = rewind.isPresent() && (hasAdvancedCheckpoint || finalizedAtStart >= 0);
    LOG.log(
        Level.WARNING,
        "NATS: the server lost acknowledged messages of slots %d to %d; %s"
            .formatted(
                loss.firstSlot(),
                loss.lastSlot(),
                canRefill ? "publishing them again from the ledger" : "publishing a gap"));
    if (canRefill) {
      writer.checkpoint = loss.checkpoint();
      restartChain();
    } else {
      lostSlots.addAndGet(loss.lastSlot() - loss.firstSlot() + 1);
      long first =
          Math.min(
              loss.firstSlot(),
              unreportedGap.map(ChainEntry.Gap::firstSlot).orElse(Long.MAX_VALUE));
      long last =
          Math.max(loss.lastSlot(), unreportedGap.map(ChainEntry.Gap::lastSlot).orElse(-1L));
      unreportedGap = Optional.of(new ChainEntry.Gap(first, last, ChainEntry.Reason.NOT_STORED));
    }
  }

  void publish(NatsEvent event) throws IOException, InterruptedException {
    switch (event) {
      case NatsEvent.Live(StreamEvent live) -> {
        if (!hasAdvancedCheckpoint || live.slot() > writer.checkpoint) {
          live(live);
        }
      }
      case NatsEvent.Final last -> {
        if (isNext(last.block().parent() + 1, last.block().slot(), last.isStored())) {
          finalized(last);
        }
      }
      case NatsEvent.ChainGap(ChainEntry.Gap gap, boolean isStored) -> {
        if (isNext(gap.firstSlot(), gap.lastSlot(), isStored)) {
          gap(gap, true);
        }
      }
      case NatsEvent.Reset _ -> {
        writer.checkpoint = -1;
        writer.acks.clear();
        contents.clear();
      }
    }
  }

  /// Whether a finalized block or gap that covers these slots continues the published chain. Each
  /// of them arrives twice, from the live events and from the ledger, and only the first copy that
  /// fits is published. If there is no checkpoint yet, an event from the ledger sets it.
  private boolean isNext(long firstSlot, long lastSlot, boolean isStored) {
    if (rewind.isEmpty()) {
      return true;
    }
    if (writer.checkpoint < 0 && isStored) {
      writer.checkpoint = Math.max(-1, firstSlot - 1);
      return true;
    }
    return lastSlot > writer.checkpoint
        && firstSlot <= writer.checkpoint + 1
        && (firstSlot > 0 || isStored);
  }

  private void live(StreamEvent event) throws IOException, InterruptedException {
    long slotNumber = event.slot();
    StreamContents.Slot slot = contents.slot(slotNumber);
    switch (event) {
      case StreamEvent.Batch batch -> writer.batch(batch, slot.replacement);
      case StreamEvent.ParentUpdated update ->
          publishVoided(slotNumber, update.firstShred(), slot.replacement);
      case StreamEvent.Completed completed -> {
        writer.flush();
        if (ownBatches(slot, completed).size() == completed.batches()) {
          writer.status(
              slotNumber,
              "complete",
              completed.id().map(NatsPublisher::blockId).orElse(""),
              slot.replacement);
          slot.completion = Optional.of(completed);
          hasLoggedLoss = false;
        } else {
          writer.status(slotNumber, "abandoned", "", slot.replacement);
          // With a ledger chain, the slot is retried when it is finalized.
          if (rewind.isEmpty() || !hasAdvancedCheckpoint) {
            recordLostSlot(slotNumber, slot);
          }
        }
      }
      case StreamEvent.Dead dead -> {
        if (dead.replacement().isPresent()) {
          writer.status(
              slotNumber, "replaced", blockId(dead.replacement().get()), Optional.empty());
          slot.replacement = dead.replacement();
        } else {
          writer.status(slotNumber, "abandoned", "", slot.replacement);
        }
        slot.ownBatches.clear();
        slot.completion = Optional.empty();
      }
      case StreamEvent.Gap(var gap, boolean _) -> {
        gap(gap, false);
        lostSlots.addAndGet(gap.lastSlot() - gap.firstSlot() + 1);
      }
      case StreamEvent.Started _, StreamEvent.Finalized _, StreamEvent.Evicted _ -> {}
    }
  }

  /// The message IDs of the slot's batches that this node has published and that have not been
  /// retracted.
  private static Set<String> ownBatches(StreamContents.Slot slot, StreamEvent.Completed completed) {
    return slot.ownBatches.entrySet().stream()
        .filter(batch -> batch.getValue() >= completed.voidBefore())
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  private void finalized(NatsEvent.Final event) throws IOException, InterruptedException {
    long slotNumber = event.block().slot();
    Hash id = event.block().id();
    writer.flush();
    long lastSequence = broker.lastSequence();
    if (lastSequence < writer.acks.highest()) {
      throw new IOException("the stream's sequence numbers went back");
    }
    contents.scan(broker, lastSequence);
    StreamContents.Slot slot = contents.slot(slotNumber);
    boolean hasContents = !event.contents().isEmpty();
    boolean isPublished =
        hasContents ? publishMissingParts(slot, id, event.contents()) : isIntact(slot, id);
    // The block is not in memory, but it will be replayed from the ledger's finalized chain.
    if (!isPublished && !hasContents && rewind.isPresent()) {
      return;
    }
    for (var skipped : List.copyOf(contents.upTo(slotNumber - 1).entrySet())) {
      if (skipped.getKey() > event.block().parent()
          && event.block().parent() >= 0
          && !skipped.getValue().ownBatches.isEmpty()) {
        writer.status(skipped.getKey(), "abandoned", "", skipped.getValue().replacement);
      }
    }
    if (isPublished) {
      writer.publishCheckpoint(slotNumber, "final", blockId(id));
      hasAdvancedCheckpoint = true;
      hasLoggedLoss = false;
      contents.upTo(slotNumber).clear();
    } else {
      recordLostSlot(slotNumber, slot);
      gap(new ChainEntry.Gap(slotNumber, slotNumber, ChainEntry.Reason.OVERLOADED), true);
    }
  }

  /// Whether the messages published from live events already give a consumer exactly the block with
  /// this ID.
  private static boolean isIntact(StreamContents.Slot slot, Hash id) {
    StreamEvent.Completed completed =
        slot.completion.filter(block -> block.id().equals(Optional.of(id))).orElse(null);
    return completed != null
        && (slot.replacement.isPresent()
            || !hasConflictingBlock(slot, ownBatches(slot, completed), completed));
  }

  /// Whether the stream holds a part of a different block of the same slot, or a `replaced` status.
  ///
  /// @param ids the message IDs of the expected block's batches
  private static boolean hasConflictingBlock(
      StreamContents.Slot slot, Set<String> ids, StreamEvent.Completed completed) {
    return slot.isReplaced
        || slot.batches.entrySet().stream()
            .anyMatch(
                batch ->
                    batch.getValue() >= completed.voidBefore() && !ids.contains(batch.getKey()));
  }

  /// Publishes the parts of a block that the stream lacks, and returns whether the stream then has
  /// the whole block.
  private boolean publishMissingParts(StreamContents.Slot slot, Hash id, List<StreamEvent> events)
      throws IOException, InterruptedException {
    var completed = (StreamEvent.Completed) events.getLast();
    List<StreamEvent.Batch> batches =
        events.stream()
            .filter(StreamEvent.Batch.class::isInstance)
            .map(StreamEvent.Batch.class::cast)
            .toList();
    Optional<Hash> replacement =
        Optional.of(id)
            .filter(_ -> hasConflictingBlock(slot, ids(batches, Optional.empty()), completed));
    Set<String> ids = ids(batches, replacement);
    if (slot.completion.isPresent()
        && slot.completion.get().id().equals(Optional.of(id))
        && slot.replacement.equals(replacement)) {
      return true;
    }
    if (replacement.isPresent()) {
      writer.status(completed.slot(), "replaced", blockId(id), Optional.empty());
    }
    if (completed.voidBefore() > 0) {
      publishVoided(completed.slot(), completed.voidBefore(), replacement);
    }
    for (StreamEvent.Batch batch : batches) {
      if (!slot.batches.containsKey(NatsWriter.id(batch, replacement))) {
        writer.batch(batch, replacement);
      }
    }
    writer.flush();
    if (!slot.batches.keySet().containsAll(ids)) {
      return false;
    }
    writer.status(completed.slot(), "complete", blockId(id), replacement);
    refilled.incrementAndGet();
    return true;
  }

  private static Set<String> ids(List<StreamEvent.Batch> batches, Optional<Hash> replacement) {
    return batches.stream()
        .map(batch -> NatsWriter.id(batch, replacement))
        .collect(Collectors.toSet());
  }

  private void publishVoided(long slot, int beforeShred, Optional<Hash> replacement)
      throws IOException, InterruptedException {
    writer.status(slot, "voided", ",\"before_shred\":" + beforeShred, replacement);
  }

  private void recordLostSlot(long slotNumber, StreamContents.Slot slot) {
    if (!hasLoggedLoss) {
      String reason =
          writer.lastRefusal.isEmpty() ? "batches are missing; use --ledger" : writer.lastRefusal;
      LOG.log(Level.WARNING, "NATS: cannot publish slot " + slotNumber + ": " + reason);
      hasLoggedLoss = true;
    }
    lostSlots.addAndGet(slot.isLost ? 0 : 1);
    slot.isLost = true;
  }

  /// Publishes a gap.
  ///
  /// @param isSettled whether the gap is the next entry of the finalized chain, and so advances the
  ///   checkpoint
  private void gap(ChainEntry.Gap gap, boolean isSettled) throws IOException, InterruptedException {
    String fields =
        ",\"first_slot\":%d,\"last_slot\":%d,\"reason\":\"%s\""
            .formatted(gap.firstSlot(), gap.lastSlot(), gap.reason().label());
    if (isSettled) {
      writer.publishCheckpoint(gap.lastSlot(), "gap", fields);
      hasAdvancedCheckpoint = true;
      contents.upTo(gap.lastSlot()).clear();
    } else {
      writer.status(gap.lastSlot(), "gap", fields, Optional.empty());
    }
    gaps.incrementAndGet();
  }

  private static String blockId(Hash id) {
    return ",\"block_id\":\"" + id + '"';
  }
}
