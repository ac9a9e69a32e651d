package org.vexor.node.run;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.vexor.node.log.LineOutput;

/// Turns SIGINT and SIGTERM into a request that a running loop sees, and holds the end of the
/// process back until the loop has said its last word. Who ends by SIGTERM did as it was told: the
/// exit code is then the command's own, 0, as service managers expect it; after SIGINT it is 130.
public final class StopSignal {
  /// SIGTERM must end the process in under a second.
  private static final long PATIENCE_MS = 800;

  /// What a shell sees of a process that SIGTERM ended.
  private static final int TERMINATED = 143;

  private final CountDownLatch finished = new CountDownLatch(1);
  private final long patienceMs;
  private final AtomicLong deadlineNs = new AtomicLong();
  private volatile boolean requested;

  private StopSignal(long patienceMs) {
    this.patienceMs = patienceMs;
  }

  /// Listens from now on, for a loop that has nothing to wait for.
  ///
  /// @param wakeup called once when the request comes, on another thread
  public static StopSignal install(Runnable wakeup) {
    return install(wakeup, Duration.ZERO);
  }

  /// Listens from now on.
  ///
  /// @param wakeup called once when the request comes, on another thread
  /// @param more that the loop may take to end, as its user wants it
  public static StopSignal install(Runnable wakeup, Duration more) {
    var signal = new StopSignal(PATIENCE_MS + more.toMillis());
    Runtime.getRuntime()
        .addShutdownHook(
            Thread.ofPlatform()
                .name("stop-signal")
                .unstarted(
                    () -> {
                      boolean _ = signal.stop(wakeup);
                      LineOutput.flushAll();
                    }));
    SystemSignal.on(
        "TERM",
        () -> {
          if (signal.finished.getCount() == 0 || !signal.stop(wakeup)) {
            System.exit(TERMINATED);
          }
        });
    return signal;
  }

  /// Whether the loop has ended in time, which runs from the first signal.
  private boolean stop(Runnable wakeup) {
    request();
    long now = System.nanoTime();
    if (deadlineNs.compareAndSet(0, now + TimeUnit.MILLISECONDS.toNanos(patienceMs))) {
      wakeup.run();
    }
    return awaitFinished(deadlineNs.get() - now);
  }

  /// Asks the loop to end.
  public void request() {
    requested = true;
  }

  /// Whether the loop was asked to end.
  public boolean isRequested() {
    return requested;
  }

  /// The loop has ended and printed what it had to.
  public void finished() {
    finished.countDown();
  }

  private boolean awaitFinished(long patienceNs) {
    try {
      if (finished.await(patienceNs, TimeUnit.NANOSECONDS)) {
        return true;
      }
      System.err.println("vexor: shutdown timed out");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return false;
  }
}
