package org.vexor.serve.stream.nats;

import com.google.common.hash.Hashing;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.vexor.solana.Hash;
import org.vexor.turbine.entries.StreamEvent;

/// Builds NATS messages, and publishes all that are queued in one round trip. Only the counters are
/// thread-safe.
///
/// A message's ID is derived from its contents, so that the server discards what another node or an
/// earlier attempt has published. The ID of a batch is `SLOT:FIRST_SHRED:CRC`, and that of a status
/// is its JSON without `parent_slot` and `batches`. It ends in `:BLOCK_ID` if the message's block
/// replaces another block of the slot; the parameters named `replacement` hold that block ID.
final class NatsWriter {
  /// A status header: every slot up to this one is `final`, skipped or in a `gap` in the stream.
  static final String POSITION_HEADER = "Vexor-Finalized";

  /// The parent slot, on `complete` and `final`.
  static final String PARENT_HEADER = "Vexor-Parent";

  /// The digest of a batch. The CRC in its ID is not enough, since a leader can forge a collision.
  static final String SHA256_HEADER = "Vexor-Sha256";

  /// The `reason` of a gap that no publisher fills, since the stream's limits rule out a replay.
  static final String STREAM_LOST = "stream_lost";

  private static final int MAX_QUEUED = 128;

  /// What identifies a batch.
  record BatchRef(int firstShred, String baseId, String sha256) {
    static BatchRef of(StreamEvent.Batch batch) {
      return new BatchRef(
          batch.firstShred(),
          "%s:%s:%08x".formatted(batch.slot(), batch.firstShred(), batch.checksum()),
          Hashing.sha256().hashBytes(batch.bytes()).toString());
    }

    String id(Optional<Hash> replacement) {
      return baseId + idSuffix(replacement);
    }
  }

  /// A message in the queue.
  ///
  /// @param changesSlot whether the message changes the contents of the slot
  private record Queued(Broker.Message message, long slot, boolean isStatus, boolean changesSlot) {}

  // The numbers of messages that the server stored, discarded as duplicates, and refused.
  final AtomicLong published = new AtomicLong();
  final AtomicLong duplicates = new AtomicLong();
  final AtomicLong refused = new AtomicLong();

  /// Why the server last refused a message; an empty string if it has refused none.
  String lastRefusal = "";

  private final Broker broker;
  private final String subjectPrefix;
  private final StreamFollower follower;
  private final LongSupplier position;
  private final List<Queued> queue = new ArrayList<>();
  private long flushes;

  /// Creates a writer.
  ///
  /// @param position supplies the value of [#POSITION_HEADER]; negative if it is unknown
  NatsWriter(Broker broker, String subjectPrefix, StreamFollower follower, LongSupplier position) {
    this.broker = broker;
    this.subjectPrefix = subjectPrefix;
    this.follower = follower;
    this.position = position;
  }

  private static String idSuffix(Optional<Hash> replacement) {
    return replacement.map(blockId -> ":" + blockId).orElse("");
  }

  void queueBatch(StreamEvent.Batch batch, BatchRef ref, Optional<Hash> replacement) {
    Map<String, String> headers = new LinkedHashMap<>();
    headers.put("Vexor-Slot", Long.toString(batch.slot()));
    headers.put("Vexor-Shreds", batch.firstShred() + "-" + batch.lastShred());
    headers.put(SHA256_HEADER, ref.sha256());
    replacement.ifPresent(id -> headers.put("Vexor-Block", id.toString()));
    var message =
        new Broker.Message(subjectPrefix + ".entries", ref.id(replacement), headers, batch.bytes());
    queue.add(new Queued(message, batch.slot(), false, true));
  }

  void queueComplete(StreamEvent.Completed block, Optional<Hash> id, Optional<Hash> replacement) {
    String json = json(block.slot(), "complete", id.map(NatsWriter::blockIdField).orElse(""));
    Broker.Message status = status(json, replacement, position.getAsLong());
    queue.add(new Queued(withParent(status, json, block.parent(), ""), block.slot(), true, false));
  }

  void queueAbandoned(long slot, Optional<Hash> replacement) {
    queueStatus(slot, json(slot, "abandoned", ""), replacement);
  }

  void queueReplaced(long slot, Hash id) {
    queueStatus(slot, json(slot, "replaced", blockIdField(id)), Optional.empty());
  }

  void queueVoided(long slot, int beforeShred, Optional<Hash> replacement) {
    queueStatus(slot, json(slot, "voided", ",\"before_shred\":" + beforeShred), replacement);
  }

  private void queueStatus(long slot, String json, Optional<Hash> replacement) {
    queue.add(new Queued(status(json, replacement, position.getAsLong()), slot, true, true));
  }

  /// Publishes the queue and then `final`, and returns false if the server refuses that status.
  ///
  /// @param batches the block's batches in order, each with its digest
  boolean publishFinal(StreamEvent.Completed block, Hash id, List<StreamContents.Batch> batches)
      throws IOException, InterruptedException {
    List<String> named =
        batches.stream()
            .map(
                batch ->
                    "{\"sequence\":%s,\"sha256\":\"%s\"}"
                        .formatted(batch.sequence(), batch.sha256().orElseThrow()))
            .toList();
    String json = json(block.slot(), "final", blockIdField(id));
    return flushWith(
        withParent(
            status(json, Optional.empty(), Math.max(block.slot(), position.getAsLong())),
            json,
            block.parent(),
            ",\"batches\":[" + String.join(",", named) + "]"));
  }

  /// Publishes the queue and then a `gap`.
  ///
  /// @param advancesPosition whether all slots before the gap are accounted for
  void publishGap(long firstSlot, long lastSlot, String reason, boolean advancesPosition)
      throws IOException, InterruptedException {
    String fields =
        ",\"first_slot\":%s,\"last_slot\":%s,\"reason\":\"%s\""
            .formatted(firstSlot, lastSlot, reason);
    long newPosition = Math.max(advancesPosition ? lastSlot : -1, position.getAsLong());
    if (!flushWith(status(json(lastSlot, "gap", fields), Optional.empty(), newPosition))) {
      throw statusRefused();
    }
  }

  private IOException statusRefused() {
    return new IOException("the stream refuses even a status: " + lastRefusal);
  }

  private static String json(long slot, String status, String fields) {
    return "{\"slot\":%s,\"status\":\"%s\"%s}".formatted(slot, status, fields);
  }

  private static String blockIdField(Hash id) {
    return ",\"block_id\":\"" + id + '"';
  }

  private Broker.Message status(String json, Optional<Hash> replacement, long positionSlot) {
    return new Broker.Message(
        subjectPrefix + ".slots",
        json + idSuffix(replacement),
        positionSlot < 0 ? Map.of() : Map.of(POSITION_HEADER, Long.toString(positionSlot)),
        json.getBytes(StandardCharsets.US_ASCII));
  }

  /// Adds the parent and further JSON members to a status, without changing its ID.
  private static Broker.Message withParent(
      Broker.Message status, String json, long parent, String fields) {
    Map<String, String> headers = new HashMap<>(status.headers());
    headers.put(PARENT_HEADER, Long.toString(parent));
    String extended =
        json.substring(0, json.length() - 1) + ",\"parent_slot\":" + parent + fields + "}";
    return new Broker.Message(
        status.subject(), status.id(), headers, extended.getBytes(StandardCharsets.US_ASCII));
  }

  boolean hasQueued() {
    return !queue.isEmpty();
  }

  /// Whether a queued message changes the contents of the slot, which `complete` does not.
  boolean hasQueued(long slot) {
    return queue.stream().anyMatch(queued -> queued.changesSlot() && queued.slot() == slot);
  }

  boolean isFull() {
    return queue.size() >= MAX_QUEUED;
  }

  /// Discards the queued messages of these slots.
  void discard(LongPredicate slots) {
    queue.removeIf(queued -> slots.test(queued.slot()));
  }

  /// The number of times that the queue was published.
  long flushes() {
    return flushes;
  }

  /// Publishes the queue, and waits until each message is acknowledged or refused. After an
  /// exception the messages stay queued.
  void flush() throws IOException, InterruptedException {
    if (!queue.isEmpty()) {
      var _ = publish(queue.stream().map(Queued::message).toList());
    }
  }

  /// Publishes the queue and then `status`, and returns whether that was stored. The status is not
  /// queued, so that no later position can overtake it, and it is not repeated after an exception.
  private boolean flushWith(Broker.Message status) throws IOException, InterruptedException {
    List<Broker.Message> messages = new ArrayList<>();
    queue.forEach(queued -> messages.add(queued.message()));
    messages.add(status);
    return publish(messages).getLast() instanceof Broker.Ack.Stored;
  }

  /// Publishes messages that begin with those of the queue.
  private List<Broker.Ack> publish(List<Broker.Message> messages)
      throws IOException, InterruptedException {
    List<Broker.Ack> acks = broker.publish(messages);
    long newestSequence = follower.newestSequence();
    if (acks.stream()
        .anyMatch(
            ack ->
                ack instanceof Broker.Ack.Stored(long sequence, boolean isDuplicate)
                    && !isDuplicate
                    && sequence <= newestSequence)) {
      throw new IOException("the stream's sequence numbers decreased");
    }
    boolean isStatusRefused = false;
    for (int i = 0; i < acks.size(); i++) {
      switch (acks.get(i)) {
        case Broker.Ack.Stored ack -> onStored(messages.get(i), ack);
        case Broker.Ack.Refused(String reason) -> {
          refused.incrementAndGet();
          lastRefusal = reason;
          isStatusRefused |= i < queue.size() && queue.get(i).isStatus();
        }
      }
    }
    if (isStatusRefused) {
      throw statusRefused();
    }
    queue.clear();
    flushes++;
    return acks;
  }

  private void onStored(Broker.Message message, Broker.Ack.Stored ack) {
    (ack.isDuplicate() ? duplicates : published).incrementAndGet();
    Map<String, String> headers = new HashMap<>(message.headers());
    headers.put(Broker.MESSAGE_ID, message.id());
    if (ack.isDuplicate()) {
      headers.remove(SHA256_HEADER); // the stored copy may have other contents
    }
    follower.add(new Broker.Envelope(ack.sequence(), headers));
  }
}
