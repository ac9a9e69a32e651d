package org.vexor.quic.path;

import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// An injectable clock and scheduler.
public interface Timer {
  /// Returns monotonic nanoseconds.
  long nowNs();

  /// Runs `task` once after `delay`, on an unspecified thread.
  void after(Duration delay, Runnable task);

  /// Returns a timer on an executor, such as the event loops of a transport.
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
