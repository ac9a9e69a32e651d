package org.vexor.votor.voter;

/// Slot arithmetic for leader windows. A leader window is the four consecutive slots of one leader.
final class Windows {
  static final int SLOTS = 4;

  private Windows() {}

  /// Returns the first slot of the window that contains `slot`.
  static long firstSlot(long slot) {
    return slot - slot % SLOTS;
  }

  /// Returns the last slot of the window that contains `slot`.
  static long lastSlot(long slot) {
    return firstSlot(slot) + SLOTS - 1;
  }
}
