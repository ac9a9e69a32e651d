package org.vexor.runtime.finality;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.turbine.store.ChainEntry;
import org.vexor.turbine.tvu.ChainProgress;

/// Directs repair and backfill while there is no validator set. It follows the unverified
/// certificates in footers and the parent links behind them, and reports nothing as finalized. Not
/// thread-safe.
///
/// A leader can claim anything, so a claim counts only for a slot before its own block, and only if
/// that block is not ahead of the cluster. A false claim then delays repair until it times out.
final class ClaimedChain {
  /// How far a claiming block may be ahead of the cluster: two leader windows.
  private static final long MAX_AHEAD_SLOTS = 8;

  private final FinalizedChain chain;
  private final LongSupplier head;

  ClaimedChain(
      ChainLimits limits,
      ResumePolicy resumption,
      LongSupplier head,
      Consumer<ChainEntry> output,
      long nowNs) {
    this.head = head;
    chain =
        new FinalizedChain(
            new CompletedBlocks(limits.maxLagSlots()),
            limits,
            resumption,
            List.of(ChainListener.of(output)),
            nowNs);
  }

  void complete(CompletedBlocks.Completed block, long nowNs) {
    chain.complete(block, nowNs);
  }

  /// Records that the footer of the block in `footerSlot` claims that `block` is finalized.
  void claim(BlockRef block, long footerSlot, long nowNs) {
    if (block.slot() < footerSlot && footerSlot - MAX_AHEAD_SLOTS <= head.getAsLong()) {
      chain.prove(block, FinalizedChain.Proof.ANCESTOR, nowNs);
    }
  }

  int emit(int limit, long nowNs) {
    return chain.emit(limit, nowNs);
  }

  ChainProgress progress() {
    return chain.progress();
  }
}
