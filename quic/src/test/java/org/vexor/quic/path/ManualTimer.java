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

  private record Task(long dueNs, Runnable action) {}

  @Override
  public synchronized long nowNs() {
    return nowNs;
  }

  @Override
  public synchronized void after(Duration delay, Runnable task) {
    tasks.add(new Task(nowNs + delay.toNanos(), task));
  }

  /// Advances the clock by `duration`, and runs the tasks that become due, in order.
  public void advance(Duration duration) {
    long untilNs;
    synchronized (this) {
      untilNs = nowNs + duration.toNanos();
    }
    for (Task due = pollDueTask(untilNs); due != null; due = pollDueTask(untilNs)) {
      due.action().run();
    }
    synchronized (this) {
      nowNs = untilNs;
    }
  }

  private synchronized @Nullable Task pollDueTask(long untilNs) {
    Task earliest =
        tasks.stream()
            .filter(task -> task.dueNs() <= untilNs)
            .min(Comparator.comparingLong(Task::dueNs))
            .orElse(null);
    if (earliest != null) {
      tasks.remove(earliest);
      nowNs = Math.max(nowNs, earliest.dueNs());
    }
    return earliest;
  }

  /// Returns the time until the next task is due.
  public synchronized Duration untilNext() {
    return Duration.ofNanos(tasks.stream().mapToLong(Task::dueNs).min().orElseThrow() - nowNs);
  }
}
