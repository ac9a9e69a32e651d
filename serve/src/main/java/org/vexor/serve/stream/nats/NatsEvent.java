package org.vexor.serve.stream.nats;

import java.util.List;
import org.vexor.serve.stream.history.StreamEvent;
import org.vexor.turbine.store.ChainEntry;

/// An event that the stream thread passes to the NATS publisher's thread.
sealed interface NatsEvent {
  /// A live stream event, other than a finalized block or a gap in the finalized chain.
  record Live(StreamEvent event) implements NatsEvent {}

  /// A finalized block.
  ///
  /// @param contents the events that replay the block, ending with its completion; empty if the
  ///   block is no longer in memory
  /// @param isStored whether the event comes from the finalized chain in the ledger, rather than
  ///   from the live events
  record Final(StreamEvent.Finalized block, List<StreamEvent> contents, boolean isStored)
      implements NatsEvent {}

  /// A gap in the finalized chain.
  record ChainGap(ChainEntry.Gap gap, boolean isStored) implements NatsEvent {}

  /// The cluster restarted at a lower slot.
  record Reset() implements NatsEvent {}

  /// The total size of the entry batches that this event holds.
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
