package org.vexor.quic.path;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A timer for tests, whose clock moves only when [#advance] is called.
public final class ManualTimer implements Timer {
  private final List<Task> tasks = new ArrayList<>();
  private long nowNs;

  private record Task(long dueNs, Runnable run) {}

  @Override
  public synchronized long nowNs() {
    return nowNs;
  }

  @Override
  public synchronized void after(Duration delay, Runnable task) {
    tasks.add(new Task(nowNs + delay.toNanos(), task));
  }

  /// Advances the clock by `duration`, and runs the tasks that become due, in order.
  public void advance(Duration time) {
    long untilNs;
    synchronized (this) {
      untilNs = nowNs + time.toNanos();
    }
    for (Task due = next(untilNs); due != null; due = next(untilNs)) {
      due.run().run();
    }
    synchronized (this) {
      nowNs = untilNs;
    }
  }

  private synchronized @Nullable Task next(long untilNs) {
    Task first =
        tasks.stream()
            .filter(task -> task.dueNs() <= untilNs)
            .min(Comparator.comparingLong(Task::dueNs))
            .orElse(null);
    if (first != null) {
      tasks.remove(first);
      nowNs = Math.max(nowNs, first.dueNs());
    }
    return first;
  }

  /// Returns the time until the next task is due.
  public synchronized Duration untilNext() {
    return Duration.ofNanos(tasks.stream().mapToLong(Task::dueNs).min().orElseThrow() - nowNs);
  }
}
