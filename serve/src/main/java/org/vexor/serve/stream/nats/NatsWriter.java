package org.vexor.serve.stream.nats;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.vexor.serve.stream.history.StreamEvent;
import org.vexor.solana.Hash;

/// Builds NATS messages for entry batches and slot statuses, and publishes them. Batches are
/// collected and then sent together, without waiting for each acknowledgement in turn. A message's
/// ID is derived from its contents, so that the server discards what another node or an earlier
/// attempt has already published. Only the counters and the checkpoint are thread-safe.
final class NatsWriter {
  /// The name of the header in which status messages carry the [#checkpoint].
  static final String CHECKPOINT_HEADER = "Vexor-Finalized";

  private static final int MAX_QUEUED_BATCHES = 128;

  /// A message that has not been acknowledged yet.
  ///
  /// @param firstShred the index of a batch's first shred; negative for a status message
  private record Pending(Broker.Message message, long slot, int firstShred) {}

  // The numbers of messages that the server stored, discarded as duplicates, and refused.
  final AtomicLong published = new AtomicLong();
  final AtomicLong duplicates = new AtomicLong();
  final AtomicLong refused = new AtomicLong();
  final StreamContents contents = new StreamContents();
  final AckHistory acks = new AckHistory();

  /// The slot up to which the chain of finalized blocks has been published; negative if no block of
  /// it has been published yet.
  volatile long checkpoint;

  /// Why the server last refused a message; an empty string if it has refused none.
  String lastRefusal = "";

  private final Broker broker;
  private final String subjectPrefix;
  private final List<Pending> queuedBatches = new ArrayList<>();

  NatsWriter(Broker broker, String subjectPrefix, long checkpoint) {
    this.broker = broker;
    this.subjectPrefix = subjectPrefix;
    this.checkpoint = checkpoint;
  }

  /// Returns the message ID of a batch: `SLOT:FIRST_SHRED:CRC`, followed by `:BLOCK_ID` if
  /// `replacement` is present.
  ///
  /// @param replacement the ID of the batch's block, if that block replaces another block of the
  ///   same slot
  static String batchId(StreamEvent.Batch batch, Optional<Hash> replacement) {
    return "%d:%d:%08x".formatted(batch.slot(), batch.firstShred(), batch.checksum())
        + idSuffix(replacement);
  }

  static String idSuffix(Optional<Hash> replacement) {
    return replacement.map(blockId -> ":" + blockId).orElse("");
  }

  /// Queues a batch for the next [#flush]. Flushes first if the queue is full.
  void queueBatch(StreamEvent.Batch batch, Optional<Hash> replacement)
      throws IOException, InterruptedException {
    if (queuedBatches.size() >= MAX_QUEUED_BATCHES) {
      flush();
    }
    Map<String, String> headers = new LinkedHashMap<>();
    headers.put("Vexor-Slot", Long.toString(batch.slot()));
    headers.put("Vexor-Shreds", batch.firstShred() + "-" + batch.lastShred());
    replacement.ifPresent(id -> headers.put("Vexor-Block", id.toString()));
    var message =
        new Broker.Message(
            subjectPrefix + ".entries", batchId(batch, replacement), headers, batch.bytes());
    queuedBatches.add(new Pending(message, batch.slot(), batch.firstShred()));
  }

  /// Publishes a slot's status, once all earlier messages are acknowledged.
  ///
  /// @param fields additional JSON members, each with a leading comma
  /// @param replacement the ID of the slot's block, if that block replaces another one
  void publishStatus(long slot, String status, String fields, Optional<Hash> replacement)
      throws IOException, InterruptedException {
    sendStatus(slot, status, fields, replacement, checkpoint);
  }

  /// Publishes a slot's status, and advances the checkpoint to `slot`.
  void publishCheckpoint(long slot, String status, String fields)
      throws IOException, InterruptedException {
    sendStatus(slot, status, fields, Optional.empty(), slot);
    checkpoint = slot;
  }

  private void sendStatus(
      long slot, String status, String fields, Optional<Hash> replacement, long checkpointSlot)
      throws IOException, InterruptedException {
    flush();
    String json = "{\"slot\":%d,\"status\":\"%s\"%s}".formatted(slot, status, fields);
    var message =
        new Broker.Message(
            subjectPrefix + ".slots",
            json + idSuffix(replacement),
            checkpointSlot < 0
                ? Map.of()
                : Map.of(CHECKPOINT_HEADER, Long.toString(checkpointSlot)),
            json.getBytes(StandardCharsets.US_ASCII));
    if (!publish(List.of(new Pending(message, slot, -1)))) {
      throw new IOException("the stream refuses even a status: " + lastRefusal);
    }
    acks.closeMark();
  }

  /// Publishes the queued batches, and waits until each is acknowledged or refused. After an
  /// exception the batches stay queued.
  void flush() throws IOException, InterruptedException {
    if (!queuedBatches.isEmpty()) {
      boolean _ = publish(queuedBatches);
      queuedBatches.clear();
    }
  }

  /// Publishes messages and waits for the server's responses. Returns whether all were stored.
  private boolean publish(List<Pending> messages) throws IOException, InterruptedException {
    List<Broker.Ack> responses = broker.publish(messages.stream().map(Pending::message).toList());
    long highestSequence = acks.highestSequence();
    if (responses.stream()
        .anyMatch(
            ack ->
                ack instanceof Broker.Ack.Stored(long sequence, boolean isDuplicate)
                    && !isDuplicate
                    && sequence <= highestSequence)) {
      throw new IOException("the stream's sequence numbers decreased");
    }
    boolean areAllStored = true;
    for (int i = 0; i < responses.size(); i++) {
      switch (responses.get(i)) {
        case Broker.Ack.Stored ack -> onStored(messages.get(i), ack);
        case Broker.Ack.Refused(String reason) -> {
          refused.incrementAndGet();
          lastRefusal = reason;
          areAllStored = false;
        }
      }
    }
    return areAllStored;
  }

  private void onStored(Pending pending, Broker.Ack.Stored ack) {
    String id = pending.message().id();
    (ack.isDuplicate() ? duplicates : published).incrementAndGet();
    acks.add(ack.sequence(), id, pending.slot(), checkpoint);
    contents.onAcknowledged(ack.sequence(), id);
    if (pending.firstShred() >= 0) {
      contents.slot(pending.slot()).ownBatches.put(id, pending.firstShred());
    }
  }
}
