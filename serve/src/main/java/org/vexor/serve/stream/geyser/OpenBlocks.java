package org.vexor.serve.stream.geyser;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.vexor.serve.stream.grpc.Encoded;
import org.vexor.serve.stream.grpc.Outbox;
import org.vexor.turbine.entries.StreamEvent;

/// The entry batches that one call keeps for its `block` updates, until their block is sent,
/// retracted or reported as a gap. They count towards the memory budget of the outboxes. Confined
/// to the stream thread.
final class OpenBlocks {
  private record Kept(StreamEvent.Batch batch, Encoded data) {}

  private final Outbox outbox;
  private final NavigableMap<Long, List<Kept>> batchesBySlot = new TreeMap<>();

  OpenBlocks(Outbox outbox) {
    this.outbox = outbox;
  }

  /// Keeps the next batch of a block.
  ///
  /// @param contents wraps the batch's bytes; calls that share it count it only once
  void add(StreamEvent.Batch batch, Encoded.Body contents) {
    var data = new Encoded(Updates.NO_NAMES, contents);
    batchesBySlot.computeIfAbsent(batch.slot(), _ -> new ArrayList<>()).add(new Kept(batch, data));
    outbox.retain(data);
  }

  /// Returns the kept batches of the slot, in order.
  List<StreamEvent.Batch> batches(long slot) {
    return batchesBySlot.getOrDefault(slot, List.of()).stream().map(Kept::batch).toList();
  }

  /// Discards the batches of the slots from `firstSlot` to `lastSlot`, inclusive.
  void remove(long firstSlot, long lastSlot) {
    var removed = batchesBySlot.subMap(firstSlot, true, lastSlot, true);
    removed.values().forEach(batches -> batches.forEach(kept -> outbox.release(kept.data())));
    removed.clear();
  }

  void clear() {
    remove(0, Long.MAX_VALUE);
  }
}
