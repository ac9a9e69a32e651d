package org.vexor.votor.voter;

/// Arithmetic for leader windows, which are four consecutive slots.
final class Windows {
  static final int SLOTS = 4;

  private Windows() {}

  static long firstSlot(long slot) {
    return slot - slot % SLOTS;
  }

  static long lastSlot(long slot) {
    return firstSlot(slot) + SLOTS - 1;
  }
}
