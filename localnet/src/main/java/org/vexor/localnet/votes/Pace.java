package org.vexor.localnet.votes;

import java.util.concurrent.atomic.AtomicLong;

/// The voters' adaptive slot timeout. All nodes share one machine, so when it is overloaded, a
/// longer timeout lets blocks through where skipping them would only add work. Thread-safe.
public final class Pace {
  /// The initial timeout in slots, which allows for JIT compilation.
  private static final int FIRST_SLOTS = 4;

  private static final int MOST_SLOTS = 32;

  private final long slotNs;
  private final AtomicLong nowNs;

  /// @param slotNs the leaders' slot duration, which is the minimum timeout
  public Pace(long slotNs) {
    this.slotNs = slotNs;
    nowNs = new AtomicLong(FIRST_SLOTS * slotNs);
  }

  /// Returns the current timeout.
  public long slotNs() {
    return nowNs.get();
  }

  /// Shortens the timeout after a block was finalized.
  public void inTime() {
    long _ = nowNs.updateAndGet(now -> Math.max(slotNs, now - now / 16));
  }

  /// Lengthens the timeout after the slot of a reachable leader was skipped.
  public void late() {
    long _ = nowNs.updateAndGet(now -> Math.min(MOST_SLOTS * slotNs, now + now / 4));
  }
}
