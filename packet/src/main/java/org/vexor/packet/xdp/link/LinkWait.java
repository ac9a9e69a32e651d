package org.vexor.packet.xdp.link;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/// Polls until a link is back from a reset.
record LinkWait(LongSupplier nanoClock, LongConsumer sleep) {
  static final LinkWait SYSTEM = new LinkWait(System::nanoTime, LockSupport::parkNanos);

  /// Enough for autonegotiation on copper, followed by LACP and DHCP.
  static final long ATTACH_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(30);

  static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(20);

  /// The kernel announces a lost carrier up to a second late (net/core/link_watch.c), so its
  /// effects can follow its return.
  private static final long SETTLE_NS = TimeUnit.MILLISECONDS.toNanos(1_200);

  /// Returns whether the condition holds at the end.
  boolean await(long timeoutNs, BooleanSupplier condition) {
    long startNs = nanoClock.getAsLong();
    while (nanoClock.getAsLong() - startNs < timeoutNs && !Thread.currentThread().isInterrupted()) {
      boolean isBack = nanoClock.getAsLong() - startNs >= SETTLE_NS && condition.getAsBoolean();
      sleep.accept(POLL_NS); // also lets the device's control thread see the link
      if (isBack) {
        return true;
      }
    }
    return condition.getAsBoolean();
  }
}
