package org.vexor.quic;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;

/// An asynchronous semaphore that limits concurrent tasks and starts the others in order. Without
/// it, hundreds of handshakes on one thread would all time out together, and again when retried.
/// Thread-safe.
public final class Turns {
  private final int most;
  private final Executor executor;
  private final Queue<Runnable> waiting = new ArrayDeque<>();
  private int permitsInUse;

  /// @param most the maximum number of concurrent tasks
  /// @param executor starts the tasks
  public Turns(int most, Executor executor) {
    this.most = most;
    this.executor = executor;
  }

  /// Runs `task` once a permit is free. The permit is held until [#end].
  public void take(Runnable task) {
    synchronized (this) {
      if (permitsInUse == most) {
        waiting.add(task);
        return;
      }
      permitsInUse++;
    }
    executor.execute(task);
  }

  /// Releases a permit. Call it once per task.
  public void end() {
    Runnable next;
    synchronized (this) {
      next = waiting.poll();
      if (next == null) {
        permitsInUse--;
        return;
      }
    }
    executor.execute(next);
  }
}
