package org.vexor.serve.stream.history;

import org.vexor.solana.entry.BlockComponent.UpdateParent;
import org.vexor.turbine.store.ChainEntry;

/// Live events, with each block's batches in order.
public interface BlockEvents {
  default void started(StreamBlock block) {}

  default void batch(StreamBlock block, StreamBlock.Batch batch) {}

  /// The block's earlier batches are void, and it has a new bank id.
  default void parentUpdated(StreamBlock block, UpdateParent update, long clearedBankId) {}

  default void completed(StreamBlock block) {}

  /// Everything reported of the slot is void.
  default void dead(long slot, String reason) {}

  default void finalized(long slot) {}

  default void gap(ChainEntry.Gap gap) {}
}
