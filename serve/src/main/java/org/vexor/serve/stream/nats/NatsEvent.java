package org.vexor.serve.stream.nats;

import java.util.Optional;
import org.vexor.solana.Hash;
import org.vexor.turbine.store.ChainEntry;

/// Something to publish.
sealed interface NatsEvent {
  long slot();

  /// `replacement` is the id of the block, if it replaces another of the slot.
  @SuppressWarnings("ArrayRecordComponent") // never modified or compared
  record Batch(long slot, int first, int last, byte[] bytes, Optional<Hash> replacement)
      implements NatsEvent {}

  record Voided(long slot, int beforeShred, Optional<Hash> replacement) implements NatsEvent {}

  /// `needsRefill` means that some of the slot's batches were dropped.
  record Complete(long slot, Optional<Hash> id, Optional<Hash> replacement, boolean needsRefill)
      implements NatsEvent {}

  record Abandoned(long slot, Optional<Hash> replacement) implements NatsEvent {}

  record Replaced(long slot, Hash id) implements NatsEvent {}

  record Finalized(long slot, Hash id) implements NatsEvent {}

  record Gap(ChainEntry.Gap gap) implements NatsEvent {
    @Override
    public long slot() {
      return gap.lastSlot();
    }
  }
}
