package org.vexor.serve.stream;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.vexor.base.TokenBucket;

/// Runs tasks on a thread in short bursts that take a limited share of its time. The threads that
/// read and send the tasks' data follow that pace. Confined to that thread.
final class PacedExecutor implements Executor {
  /// With a third of the stream thread, replays take less than one core in total.
  private static final double NS_PER_SECOND = 1e9 / 3;

  private static final double BURST_NS = NS_PER_SECOND / 1_000;
  private static final int PAUSE_MS = 1;

  private final ScheduledExecutorService thread;
  private final LongSupplier clockNs;
  private final TokenBucket time;
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();

  PacedExecutor(ScheduledExecutorService thread, LongSupplier clockNs) {
    this.thread = thread;
    this.clockNs = clockNs;
    time = new TokenBucket(NS_PER_SECOND, BURST_NS, clockNs.getAsLong());
  }

  /// Queues a task, which must not throw. Each caller may have one task queued.
  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    if (tasks.size() == 1) {
      scheduleNext();
    }
  }

  private void scheduleNext() {
    if (time.available(clockNs.getAsLong()) > 0) {
      thread.execute(this::runNext);
    } else {
      var _ = thread.schedule(this::scheduleNext, PAUSE_MS, TimeUnit.MILLISECONDS);
    }
  }

  private void runNext() {
    long startNs = clockNs.getAsLong();
    tasks.element().run();
    tasks.remove();
    time.take((double) (clockNs.getAsLong() - startNs), startNs);
    if (!tasks.isEmpty()) {
      scheduleNext();
    }
  }
}
