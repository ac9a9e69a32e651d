package org.vexor.quic;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;

/// An asynchronous semaphore. It limits the number of concurrent tasks, and starts waiting tasks in
/// FIFO order. Thread-safe.
///
/// Its main use is to limit handshakes. If hundreds ran at once on one thread, they would all time
/// out together, and so would their retries.
public final class AsyncSemaphore {
  private final int maxPermits;
  private final Executor executor;
  private final Queue<Runnable> waiting = new ArrayDeque<>();
  private int permitsInUse;

  /// Creates a semaphore.
  ///
  /// @param maxPermits the maximum number of concurrent tasks
  /// @param executor the executor that runs the tasks
  public AsyncSemaphore(int maxPermits, Executor executor) {
    this.maxPermits = maxPermits;
    this.executor = executor;
  }

  /// Acquires a permit and runs `task`, or queues the task until a permit is free. The permit is
  /// held until [#release] is called.
  public void acquire(Runnable task) {
    synchronized (this) {
      if (permitsInUse == maxPermits) {
        waiting.add(task);
        return;
      }
      permitsInUse++;
    }
    executor.execute(task);
  }

  /// Releases a permit. Call it once per task.
  public void release() {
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
