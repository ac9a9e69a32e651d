package org.vexor.base;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// The waits of every `close()`. Each has a deadline, is not ended by an interrupt, and preserves
/// the caller's interrupt status.
public final class Shutdown {
  /// How long a thread that was told to stop may take, even on an overloaded host.
  public static final Duration TIMEOUT = Duration.ofSeconds(10);

  /// An interruptible wait, such as `ExecutorService::awaitTermination` or `CountDownLatch::await`.
  @FunctionalInterface
  public interface TimedWait {
    /// Returns false after the timeout.
    boolean await(long timeout, TimeUnit unit) throws InterruptedException;
  }

  /// A step of closing.
  @FunctionalInterface
  public interface Step<E extends Exception> {
    void run() throws E;
  }

  private Shutdown() {}

  /// Waits up to [#TIMEOUT] for a thread that was told to stop, and logs a warning if it does not.
  public static void join(Thread thread) {
    await("thread " + thread.getName(), endOf(thread));
  }

  /// Waits for a thread, unless it is the calling one or was never started.
  ///
  /// @return false after the timeout
  public static boolean join(Thread thread, Duration timeout) {
    return await(timeout, endOf(thread));
  }

  private static TimedWait endOf(Thread thread) {
    return (timeout, unit) ->
        thread.equals(Thread.currentThread())
            || !thread.isAlive()
            || thread.join(Duration.ofNanos(unit.toNanos(timeout)));
  }

  /// Waits up to [#TIMEOUT], and then logs a warning that `subject` did not stop.
  public static void await(String subject, TimedWait wait) {
    if (!await(TIMEOUT, wait)) {
      System.getLogger(Shutdown.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "%s did not stop within %s s, and may still hold ports or files; a thread dump shows where it is blocked"
                  .formatted(subject, TIMEOUT.toSeconds()));
    }
  }

  /// Returns false if `wait` has not succeeded within the timeout.
  public static boolean await(Duration timeout, TimedWait wait) {
    long deadlineNs = System.nanoTime() + timeout.toNanos();
    boolean wasInterrupted = false;
    try {
      while (true) {
        try {
          return wait.await(Math.max(0, deadlineNs - System.nanoTime()), TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
          wasInterrupted = true;
        }
      }
    } finally {
      restoreInterrupt(wasInterrupted);
    }
  }

  /// Runs a step with the interrupt status cleared, because a `FileChannel` cannot write on an
  /// interrupted thread.
  public static <E extends Exception> void deferInterrupt(Step<E> step) throws E {
    boolean wasInterrupted = Thread.interrupted();
    try {
      step.run();
    } finally {
      restoreInterrupt(wasInterrupted);
    }
  }

  private static void restoreInterrupt(boolean wasInterrupted) {
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
