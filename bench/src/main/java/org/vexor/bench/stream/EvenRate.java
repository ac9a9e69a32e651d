package org.vexor.bench.stream;

import java.util.concurrent.locks.LockSupport;

/// Paces sends at a constant rate, starting at its creation. Not thread-safe.
final class EvenRate {
  private final long beganNs = System.nanoTime();
  private final int aSecond;

  EvenRate(int aSecond) {
    this.aSecond = aSecond;
  }

  /// Waits until the next send is due, given the number sent so far.
  void await(long sent) {
    long dueNs = beganNs + sent * 1_000_000_000L / aSecond;
    while (System.nanoTime() - dueNs < 0) {
      LockSupport.parkNanos(dueNs - System.nanoTime());
    }
  }
}
