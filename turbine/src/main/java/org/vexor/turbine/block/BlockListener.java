package org.vexor.turbine.block;

import org.vexor.solana.certificate.BlockRef;

/// Notified on the assembler's thread when a slot is closed. For each slot with a kept shred,
/// either [#finished] or [#abandoned] is called once. If a certified block is later fetched for the
/// slot, [#replaced] and [#finished] follow.
public interface BlockListener {
  /// Called when all data shreds of a slot are present.
  void finished(BlockSummary block);

  /// Called when an incomplete slot is given up.
  ///
  /// @param partial a summary of what was received
  void abandoned(BlockSummary partial, AbandonReason reason);

  /// Called when a certified block replaces a slot's earlier outcome, before the shreds of that
  /// block are offered.
  default void replaced(BlockRef by) {}

  /// The reason why a slot was abandoned.
  enum AbandonReason {
    /// The slot exceeded the maximum age.
    TOO_OLD,
    /// The slot was evicted by the limit on open slots.
    TOO_MANY_SLOTS,
    /// The slot was evicted by the memory limit.
    TOO_MUCH_MEMORY,
    /// Recovered shreds contradict the received ones or the signed Merkle root, so the block is
    /// invalid.
    CONTRADICTORY,
    /// The input ended before the slot was complete.
    END_OF_INPUT,
    /// The finalized chain has moved past the slot without it.
    SKIPPED
  }
}
