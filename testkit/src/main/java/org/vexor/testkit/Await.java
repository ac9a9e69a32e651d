package org.vexor.testkit;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/// Waits for a condition, and fails the test if it does not hold within two minutes. The timeout
/// only ends a test that is broken; it is no assertion about speed.
///
/// Conditions run on the calling thread, so they may use its network namespace and its engines.
public final class Await {
  /// Longer than the default timeout. A test that sleeps this long for a wakeup fails if it misses
  /// one.
  public static final long LONG_SLEEP_NS = TimeUnit.SECONDS.toNanos(150);

  private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(2);
  private static final long MAX_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(20);

  /// A condition that may fail the test by throwing.
  @FunctionalInterface
  public interface Condition {
    boolean holds() throws Exception;
  }

  private Await() {}

  /// Waits until other threads or processes have made the condition true.
  public static void until(Condition condition) {
    until("a condition", condition);
  }

  /// Like [#until(Condition)], and names what is awaited in the failure.
  public static void until(String description, Condition condition) {
    until(() -> description, condition);
  }

  /// Like [#until(Condition)], and describes the state at the timeout in the failure.
  public static void until(Supplier<String> description, Condition condition) {
    until(DEFAULT_TIMEOUT, description, condition);
  }

  /// Waits with a shorter timeout, for a condition that a protocol's own timeout would also
  /// satisfy.
  public static void until(Duration timeout, Supplier<String> description, Condition condition) {
    long startNs = System.nanoTime();
    // The pause grows with the wait, which it thus lengthens by an eighth at most.
    drive(
        timeout,
        description,
        condition,
        () -> LockSupport.parkNanos(Math.min(MAX_PAUSE_NS, (System.nanoTime() - startNs) / 8)));
  }

  /// Repeats `step`, such as polling an engine, without a pause until the condition holds.
  public static void drive(Supplier<String> description, Condition condition, Runnable step) {
    drive(DEFAULT_TIMEOUT, description, condition, step);
  }

  private static void drive(
      Duration timeout, Supplier<String> description, Condition condition, Runnable step) {
    long deadlineNs = System.nanoTime() + timeout.toNanos();
    while (!evaluate(condition)) {
      if (Thread.currentThread().isInterrupted()) {
        throw new AssertionError("interrupted while waiting: " + description.get());
      }
      if (System.nanoTime() - deadlineNs > 0) {
        throw new AssertionError(
            "timeout after " + timeout.toSeconds() + " s: " + description.get());
      }
      step.run();
    }
  }

  private static boolean evaluate(Condition condition) {
    try {
      return condition.holds();
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new AssertionError("the condition failed", e);
    }
  }
}
