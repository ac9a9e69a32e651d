package org.vexor.examples.nats;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Turns the statuses of a NATS stream into finalized blocks and gaps, in chain order. Only `final`
/// matters: it names its batches, and its parent reveals any missing block. Not thread-safe.
public final class FinalizedBlockReader {
  /// A finalized block. Each batch is a u64 entry count followed by the entries.
  public record Block(long slot, long parentSlot, String id, List<byte[]> batches) {}

  /// Receives each slot in a block or a gap, unless the chain has skipped the slot.
  public interface Listener {
    /// Called once per block. A block that a publisher supplies after its gap is out of order.
    void onBlock(Block block);

    /// The blocks of these slots are missing.
    void onGap(long firstSlot, long lastSlot);
  }

  /// Reads messages of the stream.
  public interface BatchSource {
    /// Returns the payloads with these sequence numbers, without those that the stream has removed.
    List<byte[]> fetch(List<Long> sequences) throws IOException;
  }

  private static final JsonMapper JSON = new JsonMapper();
  private static final int MAX_GAPS = 4_096;

  private final BatchSource source;
  private final Listener listener;

  /// The last slot of each unfilled gap, by its first slot.
  private final TreeMap<Long, Long> gaps = new TreeMap<>();

  private long nextSlot;

  /// Creates a reader that starts at `firstSlot`, or at the first `final` if that is negative.
  public FinalizedBlockReader(long firstSlot, BatchSource source, Listener listener) {
    this.nextSlot = firstSlot;
    this.source = source;
    this.listener = listener;
  }

  /// Handles the next message of the subject `STREAM.slots`. May be repeated after an exception.
  public void onStatus(byte[] json) throws IOException {
    JsonNode status = JSON.readTree(json);
    long slot = status.path("slot").asLong();
    Map.Entry<Long, Long> gap = gaps.floorEntry(slot);
    boolean fillsGap = gap != null && slot <= gap.getValue();
    if (!status.path("status").asText().equals("final") || (slot < nextSlot && !fillsGap)) {
      return;
    }
    List<JsonNode> named = status.path("batches").valueStream().toList();
    List<byte[]> batches =
        source.fetch(named.stream().map(batch -> batch.path("sequence").asLong()).toList());
    List<String> digests = named.stream().map(batch -> batch.path("sha256").asText()).toList();
    // Earlier releases name no batches, and old batches expire.
    if (!status.has("batches") || !digests.equals(sha256(batches))) {
      reportGap(nextSlot < 0 ? slot : nextSlot, slot);
      return;
    }
    long parent = status.path("parent_slot").asLong();
    if (nextSlot >= 0) {
      reportGap(nextSlot, parent);
    }
    listener.onBlock(new Block(slot, parent, status.path("block_id").asText(), batches));
    nextSlot = Math.max(nextSlot, slot + 1);
    if (gap != null && fillsGap) {
      gaps.remove(gap.getKey());
      rememberGap(gap.getKey(), parent);
      rememberGap(slot + 1, gap.getValue());
    }
  }

  private void reportGap(long firstSlot, long lastSlot) {
    if (firstSlot <= lastSlot) {
      listener.onGap(firstSlot, lastSlot);
      rememberGap(firstSlot, lastSlot);
      nextSlot = lastSlot + 1;
    }
  }

  private void rememberGap(long firstSlot, long lastSlot) {
    if (firstSlot <= lastSlot) {
      gaps.put(firstSlot, lastSlot);
    }
    if (gaps.size() > MAX_GAPS) {
      gaps.pollFirstEntry();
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
