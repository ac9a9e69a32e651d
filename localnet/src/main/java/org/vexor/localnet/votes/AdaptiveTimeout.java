package org.vexor.localnet.votes;

import java.util.concurrent.atomic.AtomicLong;

/// The voters' adaptive slot timeout. All nodes share one machine, so when it is overloaded, a
/// longer timeout lets blocks through where skipping them would only add work. Thread-safe.
public final class AdaptiveTimeout {
  /// The initial timeout in slots, which allows for JIT compilation.
  private static final int INITIAL_FACTOR = 4;

  private static final int MAX_FACTOR = 32;

  private final long slotNs;
  private final AtomicLong timeoutNs;
  private long lastFinalizedSlot = -1;
  private long lastFinalizedNs;

  /// @param slotNs the leaders' slot duration, which is the minimum timeout
  public AdaptiveTimeout(long slotNs) {
    this.slotNs = slotNs;
    timeoutNs = new AtomicLong(INITIAL_FACTOR * slotNs);
  }

  /// Returns the current timeout.
  public long slotNs() {
    return timeoutNs.get();
  }

  /// Adapts the timeout to a finalized block. While blocks follow each other more slowly than
  /// slots, the timeout tends towards three times their interval.
  public synchronized void finalized(long slot, long nowNs) {
    long intervalNs = slot == lastFinalizedSlot + 1 ? nowNs - lastFinalizedNs : 0;
    lastFinalizedSlot = slot;
    lastFinalizedNs = nowNs;
    if (intervalNs > Math.max(slotNs + slotNs / 2, timeoutNs.get() / 3)) {
      late();
    } else {
      inTime();
    }
  }

  /// Shortens the timeout.
  public void inTime() {
    long _ = timeoutNs.updateAndGet(current -> Math.max(slotNs, current - current / 16));
  }

  /// Lengthens the timeout, as after the slot of a reachable leader was skipped.
  public void late() {
    long _ =
        timeoutNs.updateAndGet(current -> Math.min(MAX_FACTOR * slotNs, current + current / 4));
  }
}
