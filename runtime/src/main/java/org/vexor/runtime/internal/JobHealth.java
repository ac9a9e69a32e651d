package org.vexor.runtime.internal;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// The rule of all health checks: a job is working if it has succeeded within [#TIMEOUT]. It is not
/// working before its first success. Known failures only explain that state, so that a failure that
/// nobody foresaw is reported too. An idle job probes its real path. Thread-safe.
public final class JobHealth {
  /// Longer than several skipped leader windows or a reconnection. With a probe every five seconds,
  /// a health check still fails within 30 s of a fault.
  public static final Duration TIMEOUT = Duration.ofSeconds(15);

  /// A result that is more slots behind its input is too late to be a success.
  public static final long MAX_LAG_SLOTS = 32;

  /// A job is idle this long after its last attempt.
  private static final Duration IDLE_DELAY = Duration.ofSeconds(10);

  private final String missingResult;
  private final LongSupplier clockNs;
  private volatile long successNs;
  private volatile boolean hasSucceeded;

  /// When the job last began real work that no success has followed.
  private OptionalLong attemptNs = OptionalLong.empty();

  /// @param missingResult what the job fails to do, such as `no block finalized`
  /// @param clockNs monotonic nanoseconds
  public JobHealth(String missingResult, LongSupplier clockNs) {
    this.missingResult = missingResult;
    this.clockNs = clockNs;
  }

  /// Records a result of the job, or of its probe.
  public void succeeded() {
    succeededAt(clockNs.getAsLong());
  }

  /// Records that the job works at a given time, unless a later one is known.
  public synchronized void succeededAt(long timeNs) {
    if (!hasSucceeded || timeNs - successNs > 0) {
      successNs = timeNs;
      hasSucceeded = true;
      attemptNs = OptionalLong.empty();
    }
  }

  /// Records that the job has real work, whose result a probe cannot replace.
  public synchronized void attempted() {
    attemptNs = OptionalLong.of(clockNs.getAsLong());
  }

  /// Records the success of a probe, which counts only if the job is idle.
  public synchronized void probeSucceededAt(long timeNs) {
    if (attemptNs.isEmpty() || clockNs.getAsLong() - attemptNs.getAsLong() > IDLE_DELAY.toNanos()) {
      succeededAt(timeNs);
    }
  }

  public boolean isWorking() {
    return hasSucceeded && ageNs() <= TIMEOUT.toNanos();
  }

  /// Why the job is not working, such as `no block finalized for 20 s: CAUSE`; empty if it is.
  ///
  /// @param cause called only while the job is not working
  public Optional<Problem> problem(Supplier<Problem> cause) {
    if (isWorking()) {
      return Optional.empty();
    }
    String what =
        missingResult
            + (hasSucceeded ? " for " + TimeUnit.NANOSECONDS.toSeconds(ageNs()) + " s" : " yet");
    Problem known = cause.get();
    return Optional.of(
        new Problem(
            known.reason().isEmpty() ? what : what + ": " + known.reason(), known.action()));
  }

  private long ageNs() {
    long thenNs = successNs;
    return clockNs.getAsLong() - thenNs;
  }
}
