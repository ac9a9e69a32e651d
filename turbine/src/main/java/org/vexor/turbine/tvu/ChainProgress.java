package org.vexor.turbine.tvu;

import java.util.List;
import org.vexor.solana.certificate.BlockRef;

/// What the owner of the finalized chain knows and still needs. It anchors a receiver's slot window
/// and directs repair.
///
/// @param firstSlot where the chain began; nothing is known about earlier slots
/// @param nextSlot the lowest slot that has been neither delivered nor passed over
/// @param finalizedSlot the highest slot with a verified certificate
/// @param holes the ranges up to `finalizedSlot` that lack blocks, lowest first
public record ChainProgress(long firstSlot, long nextSlot, long finalizedSlot, List<Hole> holes) {
  /// No certificate has been verified.
  public static final ChainProgress UNKNOWN =
      new ChainProgress(Long.MAX_VALUE, Long.MAX_VALUE, -1, List.of());

  /// A missing finalized block, and the slots before it that may hold its ancestors.
  public record Hole(long firstSlot, BlockRef last) {}

  /// Copies the list.
  public ChainProgress {
    holes = List.copyOf(holes);
  }

  /// Whether the chain needs nothing more of the slot.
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
