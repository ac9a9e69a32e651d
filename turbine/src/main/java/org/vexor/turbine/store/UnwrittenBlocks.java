package org.vexor.turbine.store;

/// Decides whether a finalized block that could not be written is repaired or becomes a gap. Not
/// thread-safe.
///
/// On a disk that stays too slow, each repaired block displaces a new one. So if repair does not
/// catch up, further blocks become gaps until the disk has recovered.
final class UnwrittenBlocks {
  /// How long repair may take to catch up: about 15 minutes.
  static final int MAX_BACKLOG_SLOTS = 4_096;

  /// The disk has recovered after this many slots without a lost block: about two minutes.
  static final int RECOVERY_SLOTS = 512;

  private final SuspectSlots suspects;
  private final Checkpoint checkpoint;
  private long recoveredSlot;

  UnwrittenBlocks(StoreContent content) {
    suspects = content.suspects();
    checkpoint = content.checkpoint();
  }

  /// Returns whether to repair the block of this slot. If so, the checkpoint now covers it.
  boolean admit(long slot) {
    long firstSlot =
        checkpoint.unwrittenSlot() < 0 ? slot : Math.min(slot, checkpoint.unwrittenSlot());
    if (!suspects.isRepairEnabled()
        || slot < recoveredSlot
        || slot - firstSlot >= MAX_BACKLOG_SLOTS) {
      recoveredSlot = slot + RECOVERY_SLOTS;
      return false;
    }
    checkpoint.setUnwrittenSlot(firstSlot);
    return true;
  }

  /// Clears the checkpoint's slot if repair has caught up.
  void update() {
    if (checkpoint.unwrittenSlot() >= 0 && !suspects.isAnyPendingFrom(checkpoint.unwrittenSlot())) {
      checkpoint.setUnwrittenSlot(-1);
    }
  }
}
