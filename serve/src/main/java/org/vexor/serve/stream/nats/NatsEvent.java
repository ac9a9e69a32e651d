package org.vexor.serve.stream.nats;

import java.util.List;
import org.vexor.serve.stream.history.StreamEvent;
import org.vexor.turbine.store.ChainEntry;

/// What the stream thread passes to the publisher.
sealed interface NatsEvent {
  /// A live event other than finality.
  record Live(StreamEvent event) implements NatsEvent {}

  /// A finalized block.
  ///
  /// @param contents the block's batches and its end; empty if they are no longer in memory
  /// @param isStored whether it comes from the ledger's chain
  record Final(StreamEvent.Finalized block, List<StreamEvent> contents, boolean isStored)
      implements NatsEvent {}

  /// A gap in the finalized chain.
  record ChainGap(ChainEntry.Gap gap, boolean isStored) implements NatsEvent {}

  /// The cluster restarted at a lower slot.
  record Reset() implements NatsEvent {}

  /// The bytes of batches that the event holds.
  default long bytes() {
    return switch (this) {
      case Live(StreamEvent event) -> bytes(event);
      case Final block -> block.contents().stream().mapToLong(NatsEvent::bytes).sum();
      default -> 0;
    };
  }

  private static long bytes(StreamEvent event) {
    return event instanceof StreamEvent.Batch batch ? batch.bytes().length : 0;
  }
}
