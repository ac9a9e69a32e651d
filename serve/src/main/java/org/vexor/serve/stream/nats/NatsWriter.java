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

/// Builds NATS messages and publishes them. Entry batches are collected in a window, which is sent
/// without waiting for each acknowledgement. A message's ID depends only on its contents, so that
/// the server discards what another node or an earlier attempt has already published. Only the
/// counters and the checkpoint are thread-safe.
final class NatsWriter {
  /// The name of the header in which status messages carry the [#checkpoint].
  static final String CHECKPOINT_HEADER = "Vexor-Finalized";

  private static final int MAX_WINDOW_MESSAGES = 128;

  /// A message that has not been acknowledged yet.
  ///
  /// @param firstShred the first shred index of a batch; negative for a status message
  private record Pending(Broker.Message message, long slot, int firstShred) {}

  final AtomicLong published = new AtomicLong();
  final AtomicLong duplicates = new AtomicLong();
  final AtomicLong refused = new AtomicLong();
  final StreamContents contents = new StreamContents();
  final AckHistory acks = new AckHistory();

  /// The slot up to which the finalized chain is in the stream; negative before its first block.
  volatile long checkpoint;

  /// Why the server last refused a message.
  String lastRefusal = "";

  private final Broker broker;
  private final String prefix;
  private final List<Pending> window = new ArrayList<>();

  NatsWriter(Broker broker, String prefix, long checkpoint) {
    this.broker = broker;
    this.prefix = prefix;
    this.checkpoint = checkpoint;
  }

  /// The message ID of a batch: `SLOT:FIRST_SHRED:CRC`, followed by `:BLOCK_ID` if the batch
  /// belongs to a block that replaces another one of its slot.
  static String id(StreamEvent.Batch batch, Optional<Hash> replacement) {
    return "%d:%d:%08x".formatted(batch.slot(), batch.firstShred(), batch.checksum())
        + suffix(replacement);
  }

  static String suffix(Optional<Hash> replacement) {
    return replacement.map(block -> ":" + block).orElse("");
  }

  /// Adds a batch to the window.
  void batch(StreamEvent.Batch batch, Optional<Hash> replacement)
      throws IOException, InterruptedException {
    if (window.size() >= MAX_WINDOW_MESSAGES) {
      flush();
    }
    Map<String, String> headers = new LinkedHashMap<>();
    headers.put("Vexor-Slot", Long.toString(batch.slot()));
    headers.put("Vexor-Shreds", batch.firstShred() + "-" + batch.lastShred());
    replacement.ifPresent(id -> headers.put("Vexor-Block", id.toString()));
    var message =
        new Broker.Message(prefix + ".entries", id(batch, replacement), headers, batch.bytes());
    window.add(new Pending(message, batch.slot(), batch.firstShred()));
  }

  /// Publishes a slot's status, once all earlier messages are acknowledged.
  ///
  /// @param fields additional JSON members, each with a leading comma
  void status(long slot, String status, String fields, Optional<Hash> replacement)
      throws IOException, InterruptedException {
    publishStatus(slot, status, fields, replacement, checkpoint);
  }

  /// Publishes a status that advances the checkpoint to `slot`.
  void publishCheckpoint(long slot, String status, String fields)
      throws IOException, InterruptedException {
    publishStatus(slot, status, fields, Optional.empty(), slot);
    checkpoint = slot;
  }

  private void publishStatus(
      long slot, String status, String fields, Optional<Hash> replacement, long finalized)
      throws IOException, InterruptedException {
    flush();
    String json = "{\"slot\":%d,\"status\":\"%s\"%s}".formatted(slot, status, fields);
    var message =
        new Broker.Message(
            prefix + ".slots",
            json + suffix(replacement),
            finalized < 0 ? Map.of() : Map.of(CHECKPOINT_HEADER, Long.toString(finalized)),
            json.getBytes(StandardCharsets.US_ASCII));
    if (!publish(List.of(new Pending(message, slot, -1)))) {
      throw new IOException("the stream refuses even a status: " + lastRefusal);
    }
    acks.closeMark();
  }

  /// Waits until all batches are acknowledged or refused. After an exception they stay in the
  /// window.
  void flush() throws IOException, InterruptedException {
    if (!window.isEmpty()) {
      boolean _ = publish(window);
      window.clear();
    }
  }

  /// Publishes messages and waits for the server's responses. Returns whether all were stored.
  private boolean publish(List<Pending> messages) throws IOException, InterruptedException {
    List<Broker.Ack> answers = broker.publish(messages.stream().map(Pending::message).toList());
    long highest = acks.highest();
    if (answers.stream()
        .anyMatch(
            ack ->
                ack instanceof Broker.Ack.Stored(long sequence, boolean isDuplicate)
                    && !isDuplicate
                    && sequence <= highest)) {
      throw new IOException("the stream's sequence numbers went back");
    }
    boolean isStored = true;
    for (int i = 0; i < answers.size(); i++) {
      switch (answers.get(i)) {
        case Broker.Ack.Stored ack -> onStored(messages.get(i), ack);
        case Broker.Ack.Refused(String reason) -> {
          refused.incrementAndGet();
          lastRefusal = reason;
          isStored = false;
        }
      }
    }
    return isStored;
  }

  private void onStored(Pending pending, Broker.Ack.Stored ack) {
    String id = pending.message().id();
    (ack.isDuplicate() ? duplicates : published).incrementAndGet();
    acks.add(ack.sequence(), id, pending.slot(), checkpoint);
    contents.acknowledged(ack.sequence(), id);
    if (pending.firstShred() >= 0) {
      contents.slot(pending.slot()).ownBatches.put(id, pending.firstShred());
    }
  }
}
