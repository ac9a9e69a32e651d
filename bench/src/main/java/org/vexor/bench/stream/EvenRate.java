package org.vexor.bench.stream;

import java.util.concurrent.locks.LockSupport;

/// Paces sends at a constant rate, starting at its creation. Not thread-safe.
final class EvenRate {
  private final long startNs = System.nanoTime();
  private final int perSecond;

  EvenRate(int perSecond) {
    this.perSecond = perSecond;
  }

  /// Waits until the next send is due, given the number sent so far.
  void await(long sent) {
    long dueNs = startNs + sent * 1_000_000_000L / perSecond;
    while (System.nanoTime() - dueNs < 0) {
      LockSupport.parkNanos(dueNs - System.nanoTime());
    }
  }
}
