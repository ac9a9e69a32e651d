package org.vexor.turbine.tvu;

import java.util.List;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.turbine.store.ChainEntry;

/// Describes how far the node has followed the finalized chain, and which blocks it still lacks. A
/// [TvuReceiver] uses it to choose the slots that it accepts and the shreds that it repairs.
///
/// @param firstSlot the slot at which the node began to follow the chain
/// @param nextSlot the lowest slot that has not yet been delivered as a block, or passed as skipped
///   or unavailable
/// @param finalizedSlot the highest slot with a verified finalization certificate
/// @param holes the ranges up to `finalizedSlot` that lack blocks, lowest first
/// @param gaps the most recent ranges before `nextSlot` that were passed as unavailable
public record ChainProgress(
    long firstSlot,
    long nextSlot,
    long finalizedSlot,
    List<Hole> holes,
    List<ChainEntry.Gap> gaps) {
  /// The progress before any certificate has been verified.
  public static final ChainProgress UNKNOWN =
      new ChainProgress(Long.MAX_VALUE, Long.MAX_VALUE, -1, List.of(), List.of());

  /// A range of slots whose finalized blocks are missing.
  ///
  /// @param firstSlot the lowest slot that may hold a missing ancestor of `last`
  /// @param last the missing finalized block that ends the range
  public record Hole(long firstSlot, BlockRef last) {}

  /// Copies the lists.
  public ChainProgress {
    holes = List.copyOf(holes);
    gaps = List.copyOf(gaps);
  }

  /// Returns whether the slot lies in one of the [#gaps], so it may have a finalized block.
  boolean isInGap(long slot) {
    return gaps.stream().anyMatch(gap -> gap.firstSlot() <= slot && slot <= gap.lastSlot());
  }

  /// Returns whether the slot lies in one of the [#holes].
  boolean isInHole(long slot) {
    return firstSlot <= slot && slot <= finalizedSlot && !isSettled(slot);
  }

  /// Returns whether the slot is within the followed chain and outside all holes, so that no more
  /// shreds of it are needed.
  boolean isSettled(long slot) {
    if (slot < firstSlot || slot > finalizedSlot) {
      return false;
    }
    for (Hole hole : holes) {
      if (slot <= hole.last().slot()) {
        return slot < hole.firstSlot();
      }
    }
    return true;
  }
}
