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

/// Decides which NATS messages to publish for each event. The slot status `complete` is published
/// only when the server has acknowledged all batches of the slot. The status `final` is published
/// only when a consumer that applies all messages of the slot ends up with exactly the finalized
/// block. If publishing an event throws, the caller may retry it. Only the counters are
/// thread-safe.
///
/// The checkpoint is the slot up to which the chain of finalized blocks has been published. If the
/// node has a ledger, that chain is also replayed from it, to supply what the NATS stream lacks.
final class NatsPublisher {
  private static final System.Logger LOG = System.getLogger(NatsPublisher.class.getName());

  /// The number of slots whose missing parts were published at finalization.
  final AtomicLong refilledSlots = new AtomicLong();

  /// The number of slots that could not be published.
  final AtomicLong lostSlots = new AtomicLong();

  /// The number of `gap` statuses published.
  final AtomicLong gaps = new AtomicLong();

  /// The number of times that the server lost acknowledged messages.
  final AtomicLong rollbacks = new AtomicLong();

  final NatsWriter writer;

  private final Broker broker;
  private final String subjectPrefix;
  private final Optional<LongConsumer> rewindReplay;
  private final long finalizedAtStart;
  private final StreamContents streamContents;

  /// The slots that the server lost and the ledger cannot restore. They are kept here until they
  /// have been published as a gap.
  private Optional<ChainEntry.Gap> unreportedGap = Optional.empty();

  /// Whether this process has published a finalized block or gap that moved the checkpoint.
  private boolean hasAdvancedCheckpoint;

  /// Suppresses further warnings about lost slots until a slot is published.
  private boolean hasLoggedLostSlot;

  /// Creates a publisher.
  ///
  /// @param rewindReplay restarts the ledger replay at a given slot; empty if there is no ledger
  /// @param finalizedAtStart the ledger's last finalized slot at start-up; negative if there is
  ///   none
  /// @param checkpoint the initial checkpoint, normally the one saved before the last restart
  NatsPublisher(
      Broker broker,
      String subjectPrefix,
      Optional<LongConsumer> rewindReplay,
      long finalizedAtStart,
      long checkpoint) {
    this.broker = broker;
    this.subjectPrefix = subjectPrefix;
    this.rewindReplay = rewindReplay;
    this.finalizedAtStart = finalizedAtStart;
    writer = new NatsWriter(broker, subjectPrefix, checkpoint);
    streamContents = writer.contents;
  }

  /// Detects lost messages and recovers the checkpoint from the stream. Call after each connect.
  void onConnected() throws IOException, InterruptedException {
    writer.acks.detectLoss(broker).ifPresent(this::onRollback);
    if (rewindReplay.isPresent() && writer.acks.highestSequence() == 0) {
      // The stream has no message from this process, so take the checkpoint from its last status.
      long maxCheckpoint = hasAdvancedCheckpoint ? writer.checkpoint : finalizedAtStart;
      broker
          .lastHeader(subjectPrefix + ".slots", NatsWriter.CHECKPOINT_HEADER)
          .filter(text -> text.matches("[0-9]{1,18}"))
          .ifPresent(text -> writer.checkpoint = Math.min(Long.parseLong(text), maxCheckpoint));
      restartReplay();
    }
    if (unreportedGap.isPresent()) {
      publishGap(unreportedGap.get(), false);
      unreportedGap = Optional.empty();
    }
  }

  private void restartReplay() {
    rewindReplay.orElseThrow().accept(writer.checkpoint < 0 ? -1 : writer.checkpoint + 1);
  }

  /// Handles the server's loss of acknowledged messages, by replaying them or by reporting a gap.
  private void onRollback(AckHistory.Loss loss) {
    rollbacks.incrementAndGet();
    streamContents.clear();
    // The ledger can restore the messages if it has finalized blocks, even from before a restart.
    boolean canRefill =
        rewindReplay.isPresent() && (hasAdvancedCheckpoint || finalizedAtStart >= 0);
    LOG.log(
        Level.WARNING,
        "NATS: the server lost acknowledged messages of slots %d to %d; %s"
            .formatted(
                loss.firstSlot(),
                loss.lastSlot(),
                canRefill ? "publishing them again from the ledger" : "publishing a gap"));
    if (canRefill) {
      writer.checkpoint = loss.checkpoint();
      restartReplay();
    } else {
      lostSlots.addAndGet(loss.lastSlot() - loss.firstSlot() + 1);
      long firstSlot =
          Math.min(
              loss.firstSlot(),
              unreportedGap.map(ChainEntry.Gap::firstSlot).orElse(Long.MAX_VALUE));
      long lastSlot =
          Math.max(loss.lastSlot(), unreportedGap.map(ChainEntry.Gap::lastSlot).orElse(-1L));
      unreportedGap =
          Optional.of(new ChainEntry.Gap(firstSlot, lastSlot, ChainEntry.Reason.NOT_STORED));
    }
  }

  void publish(NatsEvent event) throws IOException, InterruptedException {
    switch (event) {
      case NatsEvent.Live(StreamEvent live) -> {
        if (!hasAdvancedCheckpoint || live.slot() > writer.checkpoint) {
          publishLive(live);
        }
      }
      case NatsEvent.FinalizedBlock entry -> {
        if (continuesChain(
            entry.block().parent() + 1, entry.block().slot(), entry.isFromLedger())) {
          publishFinalized(entry);
        }
      }
      case NatsEvent.ChainGap(ChainEntry.Gap gap, boolean isFromLedger) -> {
        if (continuesChain(gap.firstSlot(), gap.lastSlot(), isFromLedger)) {
          publishGap(gap, true);
        }
      }
      case NatsEvent.Reset _ -> {
        writer.checkpoint = -1;
        writer.acks.clear();
        streamContents.clear();
      }
    }
  }

  /// Whether a finalized block or gap that covers these slots continues the published chain. With a
  /// ledger, each block or gap arrives both live and from the replay, and only the first copy that
  /// covers the slot after the checkpoint is accepted. If there is no checkpoint yet, a replayed
  /// event initializes it. Without a ledger, every event is accepted.
  private boolean continuesChain(long firstSlot, long lastSlot, boolean isFromLedger) {
    if (rewindReplay.isEmpty()) {
      return true;
    }
    if (writer.checkpoint < 0 && isFromLedger) {
      writer.checkpoint = Math.max(-1, firstSlot - 1);
      return true;
    }
    return lastSlot > writer.checkpoint
        && firstSlot <= writer.checkpoint + 1
        && (firstSlot > 0 || isFromLedger);
  }

  private void publishLive(StreamEvent event) throws IOException, InterruptedException {
    long slotNumber = event.slot();
    StreamContents.Slot slot = streamContents.slot(slotNumber);
    switch (event) {
      case StreamEvent.Batch batch -> writer.queueBatch(batch, slot.replacement);
      case StreamEvent.ParentUpdated update ->
          publishVoided(slotNumber, update.firstShred(), slot.replacement);
      case StreamEvent.Completed completed -> {
        writer.flush();
        if (ownBatchIds(slot, completed).size() == completed.batches()) {
          writer.publishStatus(
              slotNumber,
              "complete",
              completed.id().map(NatsPublisher::blockIdField).orElse(""),
              slot.replacement);
          slot.completion = Optional.of(completed);
          hasLoggedLostSlot = false;
        } else {
          writer.publishStatus(slotNumber, "abandoned", "", slot.replacement);
          // The slot is lost, unless the ledger replay will publish it once it is finalized.
          if (rewindReplay.isEmpty() || !hasAdvancedCheckpoint) {
            recordLostSlot(slotNumber, slot);
          }
        }
      }
      case StreamEvent.Dead dead -> {
        if (dead.replacement().isPresent()) {
          writer.publishStatus(
              slotNumber, "replaced", blockIdField(dead.replacement().get()), Optional.empty());
          slot.replacement = dead.replacement();
        } else {
          writer.publishStatus(slotNumber, "abandoned", "", slot.replacement);
        }
        slot.ownBatches.clear();
        slot.completion = Optional.empty();
      }
      case StreamEvent.Gap(var gap, boolean _) -> {
        publishGap(gap, false);
        lostSlots.addAndGet(gap.lastSlot() - gap.firstSlot() + 1);
      }
      case StreamEvent.Started _, StreamEvent.Finalized _, StreamEvent.Evicted _ -> {}
    }
  }

  /// The message IDs of the batches that this node has published for the completed block, without
  /// those that a parent update has voided.
  private static Set<String> ownBatchIds(
      StreamContents.Slot slot, StreamEvent.Completed completed) {
    return slot.ownBatches.entrySet().stream()
        .filter(batch -> batch.getValue() >= completed.voidBefore())
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  private void publishFinalized(NatsEvent.FinalizedBlock event)
      throws IOException, InterruptedException {
    long slotNumber = event.block().slot();
    Hash id = event.block().id();
    writer.flush();
    long lastSequence = broker.lastSequence();
    if (lastSequence < writer.acks.highestSequence()) {
      throw new IOException("the stream's sequence numbers decreased");
    }
    streamContents.scan(broker, lastSequence);
    StreamContents.Slot slot = streamContents.slot(slotNumber);
    boolean hasContents = !event.contents().isEmpty();
    boolean isPublished =
        hasContents ? publishMissingParts(slot, id, event.contents()) : isIntact(slot, id);
    // Skip a block that is no longer in memory. The ledger replay will deliver it with its batches.
    if (!isPublished && !hasContents && rewindReplay.isPresent()) {
      return;
    }
    for (var skipped : List.copyOf(streamContents.upTo(slotNumber - 1).entrySet())) {
      if (skipped.getKey() > event.block().parent()
          && event.block().parent() >= 0
          && !skipped.getValue().ownBatches.isEmpty()) {
        writer.publishStatus(skipped.getKey(), "abandoned", "", skipped.getValue().replacement);
      }
    }
    if (isPublished) {
      writer.publishCheckpoint(slotNumber, "final", blockIdField(id));
      hasAdvancedCheckpoint = true;
      hasLoggedLostSlot = false;
      streamContents.upTo(slotNumber).clear();
    } else {
      recordLostSlot(slotNumber, slot);
      publishGap(new ChainEntry.Gap(slotNumber, slotNumber, ChainEntry.Reason.OVERLOADED), true);
    }
  }

  /// Whether the messages published from live events already give a consumer exactly the block with
  /// this ID.
  private static boolean isIntact(StreamContents.Slot slot, Hash id) {
    StreamEvent.Completed completed =
        slot.completion.filter(block -> block.id().equals(Optional.of(id))).orElse(null);
    return completed != null
        && (slot.replacement.isPresent()
            || !hasConflictingBlock(slot, ownBatchIds(slot, completed), completed));
  }

  /// Whether the stream holds a batch of a different block of the same slot, or a `replaced` status
  /// for the slot.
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
      writer.publishStatus(completed.slot(), "replaced", blockIdField(id), Optional.empty());
    }
    if (completed.voidBefore() > 0) {
      publishVoided(completed.slot(), completed.voidBefore(), replacement);
    }
    for (StreamEvent.Batch batch : batches) {
      if (!slot.batches.containsKey(NatsWriter.batchId(batch, replacement))) {
        writer.queueBatch(batch, replacement);
      }
    }
    writer.flush();
    if (!slot.batches.keySet().containsAll(ids)) {
      return false;
    }
    writer.publishStatus(completed.slot(), "complete", blockIdField(id), replacement);
    refilledSlots.incrementAndGet();
    return true;
  }

  private static Set<String> ids(List<StreamEvent.Batch> batches, Optional<Hash> replacement) {
    return batches.stream()
        .map(batch -> NatsWriter.batchId(batch, replacement))
        .collect(Collectors.toSet());
  }

  private void publishVoided(long slot, int beforeShred, Optional<Hash> replacement)
      throws IOException, InterruptedException {
    writer.publishStatus(slot, "voided", ",\"before_shred\":" + beforeShred, replacement);
  }

  private void recordLostSlot(long slotNumber, StreamContents.Slot slot) {
    if (!hasLoggedLostSlot) {
      String hint = rewindReplay.isEmpty() ? "; use --ledger to republish them" : "";
      String reason =
          writer.lastRefusal.isEmpty() ? "batches are missing" + hint : writer.lastRefusal;
      LOG.log(Level.WARNING, "NATS: cannot publish slot " + slotNumber + ": " + reason);
      hasLoggedLostSlot = true;
    }
    lostSlots.addAndGet(slot.isLost ? 0 : 1);
    slot.isLost = true;
  }

  /// Publishes a `gap` status.
  ///
  /// @param advancesCheckpoint true if the gap is the next entry of the finalized chain
  private void publishGap(ChainEntry.Gap gap, boolean advancesCheckpoint)
      throws IOException, InterruptedException {
    String fields =
        ",\"first_slot\":%d,\"last_slot\":%d,\"reason\":\"%s\""
            .formatted(gap.firstSlot(), gap.lastSlot(), gap.reason().label());
    if (advancesCheckpoint) {
      writer.publishCheckpoint(gap.lastSlot(), "gap", fields);
      hasAdvancedCheckpoint = true;
      streamContents.upTo(gap.lastSlot()).clear();
    } else {
      writer.publishStatus(gap.lastSlot(), "gap", fields, Optional.empty());
    }
    gaps.incrementAndGet();
  }

  private static String blockIdField(Hash id) {
    return ",\"block_id\":\"" + id + '"';
  }
}
