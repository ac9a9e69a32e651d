package org.vexor.serve.rpc;

import java.time.Duration;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// Runs short tasks after a delay.
@FunctionalInterface
interface Scheduler {
  /// Uses the monotonic clock and the JDK's common pool.
  Scheduler SYSTEM =
      (delay, task) -> {
        Future<?> future =
            ForkJoinPool.commonPool()
                .schedule(() -> runLogged(task), delay.toNanos(), TimeUnit.NANOSECONDS);
        return () -> future.cancel(false);
      };

  private static void runLogged(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException e) {
      System.getLogger(Scheduler.class.getName())
          .log(System.Logger.Level.WARNING, "a subscription timer failed", e);
    }
  }

  /// Schedules a task.
  ///
  /// @return cancels the task, unless it has already started
  Runnable schedule(Duration delay, Runnable task);
}
