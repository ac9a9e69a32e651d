package org.vexor.localnet.bank;

import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/// The banks of recent blocks, by slot. One thread adds them, and any thread may read.
public final class Banks {
  /// How long a block's errors can be queried: twice the lifetime of a blockhash.
  private static final int RETAINED_SLOTS = 300;

  private final ConcurrentSkipListMap<Long, Bank> bySlot = new ConcurrentSkipListMap<>();

  /// @param genesis the bank of slot 0
  public Banks(Bank genesis) {
    bySlot.put(0L, genesis);
  }

  /// Sets the bank of a slot, replacing any previous one.
  public void add(long slot, Bank bank) {
    bySlot.put(slot, bank);
  }

  /// Returns the bank of a slot, or of the nearest earlier slot that has a block.
  public Bank at(long slot) {
    Map.Entry<Long, Bank> found = bySlot.floorEntry(slot);
    return found == null ? bySlot.firstEntry().getValue() : found.getValue();
  }

  /// Roots the bank of a finalized slot, and discards old banks.
  public void settle(long slot) {
    at(slot).settle();
    bySlot.headMap(slot - RETAINED_SLOTS).clear();
  }
}
