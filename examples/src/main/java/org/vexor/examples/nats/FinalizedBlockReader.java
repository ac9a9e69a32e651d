package org.vexor.examples.nats;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;

/// Turns the statuses of a NATS stream into finalized blocks and gaps, in chain order. Only `final`
/// matters: it names its batches, and its parent reveals any missing block. Not thread-safe.
public final class FinalizedBlockReader {
  /// A finalized block. Each batch is a u64 entry count followed by the entries.
  public record Block(long slot, long parentSlot, String id, List<byte[]> batches) {}

  /// Receives each slot in a block or a gap, unless the chain has skipped the slot. To resume
  /// exactly once, store each block or gap in one transaction with its checkpoint.
  public interface Listener {
    /// Called once per block. A block that a publisher supplies after its gap is out of order.
    void onBlock(Block block, Checkpoint checkpoint);

    /// The blocks of these slots are missing.
    void onGap(long firstSlot, long lastSlot, Checkpoint checkpoint);
  }

  /// Reads messages of the stream.
  public interface BatchSource {
    /// Returns the payloads with these sequence numbers, without those that the stream has removed.
    List<byte[]> fetch(List<Long> sequences) throws IOException, InterruptedException;
  }

  private static final JsonMapper JSON = new JsonMapper();

  private final BatchSource source;
  private final Listener listener;
  private Checkpoint checkpoint;

  /// Creates a reader that continues at a stored checkpoint, or starts at [Checkpoint#at].
  public FinalizedBlockReader(Checkpoint checkpoint, BatchSource source, Listener listener) {
    this.checkpoint = checkpoint;
    this.source = source;
    this.listener = listener;
  }

  /// Handles the next message of the subject `STREAM.slots`. May be repeated after an exception.
  public void onStatus(byte[] json) throws IOException, InterruptedException {
    JsonNode status = JSON.readTree(json);
    long slot = status.path("slot").asLong();
    if (!status.path("status").asText().equals("final") || !checkpoint.lacks(slot)) {
      return;
    }
    List<JsonNode> named = status.path("batches").valueStream().toList();
    List<byte[]> batches =
        source.fetch(named.stream().map(batch -> batch.path("sequence").asLong()).toList());
    List<String> digests = named.stream().map(batch -> batch.path("sha256").asText()).toList();
    long nextSlot = checkpoint.nextSlot() < 0 ? slot : checkpoint.nextSlot();
    // Earlier releases name no batches, and old batches expire.
    if (!status.has("batches") || !digests.equals(sha256(batches))) {
      reportGap(nextSlot, slot);
      return;
    }
    long parent = status.path("parent_slot").asLong();
    reportGap(nextSlot, parent);
    Checkpoint next = checkpoint.afterBlock(slot, parent);
    listener.onBlock(new Block(slot, parent, status.path("block_id").asText(), batches), next);
    checkpoint = next;
  }

  private void reportGap(long firstSlot, long lastSlot) {
    if (firstSlot <= lastSlot) {
      Checkpoint next = checkpoint.afterGap(firstSlot, lastSlot);
      listener.onGap(firstSlot, lastSlot, next);
      checkpoint = next;
    }
  }

  private static List<String> sha256(List<byte[]> batches) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      return batches.stream().map(digest::digest).map(HexFormat.of()::formatHex).toList();
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every JDK has SHA-256", e);
    }
  }
}
