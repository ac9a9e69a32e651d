package org.vexor.turbine.block;

import org.apiguardian.api.API;
import org.vexor.solana.certificate.BlockRef;

/// Receives the outcome of each slot, on the thread of the [BlockAssembler]. For each slot of which
/// a shred was accepted, one of [#finished], [#abandoned], [#aborted] and [#lost] is called once.
/// If consensus later certifies another block for the slot and that block is fetched, [#replaced]
/// and [#finished] follow.
///
/// The assembler closes an open slot by calling the method on the right:
///
/// ```
/// first shred ─▶ open ─┬─ all data shreds received or recovered ──▶ finished
///                 ▲    ├─ the same, but the leader aborted ───────▶ aborted
///                 │    ├─ timeout, eviction, contradictory
///                 │    │  shreds or end of input ─────────────────▶ abandoned
///                 │    ├─ skipped by the finalized chain ─────────▶ abandoned (SKIPPED)
///                 │    └─ in a gap of the finalized chain ────────▶ lost
///                 │
///              replaced ◀─ repair fetched the certified block ── any state in which that
///                                                                block is not finished
/// ```
///
/// A finished block is not final: it may be on a minority fork. In a node, the finalized chain then
/// settles the slots in order, even those without shreds, and reports to the runtime's
/// `ChainListener`:
///
/// ```
/// finished ─── it or a descendant has a finalization certificate ──▶ finalized
/// any state ─┬ between a finalized block and its parent ───────────▶ skipped (no call)
///            └ the finalized block here or in a later slot is
///              missing after a timeout, or at the backfill limit ──▶ gap
/// ```
@API(status = API.Status.STABLE)
public interface BlockListener {
  /// Called when all data shreds of a block are present.
  void finished(BlockSummary block);

  /// Called when the assembler stops collecting shreds for an incomplete slot.
  ///
  /// @param partial a summary of what was received
  void abandoned(BlockSummary partial, AbandonReason reason);

  /// Called when the leader has ended its slot without completing the block, as Agave does when the
  /// cluster has moved on. Validators mark such a slot dead. By default it is reported as abandoned
  /// with [AbandonReason#END_OF_INPUT].
  default void aborted(BlockSummary partial) {
    abandoned(partial, AbandonReason.END_OF_INPUT);
  }

  /// Called when an incomplete slot falls into a gap of the finalized chain, so its block may have
  /// been finalized. By default it is reported as abandoned with [AbandonReason#TOO_OLD].
  default void lost(BlockSummary partial) {
    abandoned(partial, AbandonReason.TOO_OLD);
  }

  /// Called directly before each outcome, with the arrivals of that slot's shreds.
  ///
  /// @hidden
  default void arrived(ShredArrivals arrivals) {}

  /// Called when the certified block `by` replaces the earlier outcome of its slot, before the
  /// shreds of that block are offered to the assembler.
  default void replaced(BlockRef by) {}

  /// The reason why a slot was abandoned.
  enum AbandonReason {
    /// The slot exceeded the maximum age, or repair timed out ([BlockListener#lost]).
    TOO_OLD,
    /// The slot was evicted by the limit on open slots.
    TOO_MANY_SLOTS,
    /// The slot was evicted by the memory limit.
    TOO_MUCH_MEMORY,
    /// Recovered shreds contradict the received ones or the signed Merkle root, so the block is
    /// invalid.
    CONTRADICTORY,
    /// The input ended before the block was complete, or the leader aborted the block
    /// ([BlockListener#aborted]).
    END_OF_INPUT,
    /// The finalized chain has skipped the slot.
    SKIPPED
  }
}
