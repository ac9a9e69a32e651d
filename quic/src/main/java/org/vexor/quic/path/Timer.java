package org.vexor.quic.path;

import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// A clock and scheduler, which tests can replace with a simulated one.
public interface Timer {
  /// Returns the current time of a monotonic clock, in nanoseconds.
  long nowNs();

  /// Runs `task` once after `delay`, on an unspecified thread.
  void after(Duration delay, Runnable task);

  /// Returns a timer that schedules its tasks on `executor`, such as the event loops of a
  /// transport.
  static Timer on(ScheduledExecutorService executor, LongSupplier clockNs) {
    return new Timer() {
      @Override
      public long nowNs() {
        return clockNs.getAsLong();
      }

      @Override
      public void after(Duration delay, Runnable task) {
        var _ = executor.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
      }
    };
  }
}
