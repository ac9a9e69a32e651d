package org.vexor.serve.stream.nats;

import java.util.List;
import org.vexor.turbine.entries.StreamEvent;
import org.vexor.turbine.store.ChainEntry;

/// An event that is queued for the thread that publishes to NATS. It comes either from the live
/// blocks, as the node receives them, or from a replay of the finalized blocks in the ledger.
sealed interface NatsEvent {
  /// A live event, other than a finalized block or a gap in the chain of finalized blocks.
  record Live(StreamEvent event) implements NatsEvent {}

  /// A finalized block.
  ///
  /// @param contents the events that make up the block, ending with [StreamEvent.Completed]; empty
  ///   if the block is no longer in memory
  /// @param isFromLedger true if the event comes from the ledger replay, false if it is live
  record FinalizedBlock(
      StreamEvent.Finalized block, List<StreamEvent> contents, boolean isFromLedger)
      implements NatsEvent {}

  /// A gap in the chain of finalized blocks.
  record ChainGap(ChainEntry.Gap gap) implements NatsEvent {}

  /// A gap in the live events of a node with a ledger, which does not advance the checkpoint.
  record ReplayGap(ChainEntry.Gap gap) implements NatsEvent {}

  /// The cluster restarted at a lower slot.
  record Reset() implements NatsEvent {}

  /// The total size in bytes of the entry batches that this event holds.
  default long sizeInBytes() {
    return switch (this) {
      case Live(StreamEvent event) -> sizeInBytes(event);
      case FinalizedBlock block ->
          block.contents().stream().mapToLong(NatsEvent::sizeInBytes).sum();
      default -> 0;
    };
  }

  private static long sizeInBytes(StreamEvent event) {
    return event instanceof StreamEvent.Batch batch ? batch.bytes().length : 0;
  }
}
