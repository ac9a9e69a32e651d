package org.vexor.runtime.health;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// The rule of all health checks: a job is working if it has succeeded within [#TIMEOUT]. A success
/// counts only if at least half of the results of the last ten seconds are successes. A job is not
/// working before its first success, so a failure that nobody foresaw is reported too. After a
/// failure, only a success or a probe of the real path restores it. A client's own mistake is no
/// result. Thread-safe.
public final class JobHealth {
  /// Longer than several skipped leader windows or a reconnection. With a probe every five seconds,
  /// a health check still fails within 30 s of a fault.
  public static final Duration TIMEOUT = Duration.ofSeconds(15);

  /// A result that is more slots behind its input is too late to be a success.
  public static final long MAX_LAG_SLOTS = 32;

  /// Shorter than the timeout, so that a probe can follow a single failure in time.
  private static final long WINDOW_NS = TimeUnit.SECONDS.toNanos(10);

  private static final long BUCKET_NS = TimeUnit.SECONDS.toNanos(1);

  private final String missingResult;
  private final LongSupplier clockNs;

  /// The recent results, oldest first.
  private final ArrayDeque<Bucket> buckets = new ArrayDeque<>();

  private volatile long successNs;
  private volatile boolean hasSucceeded;

  /// Whether the job has failed since the last success that counted.
  private boolean isFailing;

  /// The results of up to one second.
  private static final class Bucket {
    private final long startNs;
    private long successesLessFailures;

    Bucket(long startNs) {
      this.startNs = startNs;
    }
  }

  /// @param missingResult what the job fails to do, such as `no block finalized`
  /// @param clockNs monotonic nanoseconds
  public JobHealth(String missingResult, LongSupplier clockNs) {
    this.missingResult = missingResult;
    this.clockNs = clockNs;
  }

  /// Records a success of the job's real work.
  public void succeeded() {
    succeededAt(clockNs.getAsLong());
  }

  /// Like [#succeeded], for a result that shows that the job works at a given time.
  public synchronized void succeededAt(long timeNs) {
    add(1);
    probeSucceededAt(timeNs);
  }

  /// Records a failure of the job's real work.
  public synchronized void failed() {
    add(-1);
    isFailing = true;
  }

  /// Records the success of a probe, which never outweighs the real work.
  public synchronized void probeSucceededAt(long timeNs) {
    if (isMostlySuccessful() && (!hasSucceeded || timeNs - successNs >= 0)) {
      successNs = timeNs;
      hasSucceeded = true;
      isFailing = false;
    }
  }

  /// Records that the job needs no result now, which keeps it working unless it has failed. This
  /// spares the probes of a job whose path costs the user RPC calls.
  public synchronized void idle() {
    if (!isFailing) {
      probeSucceededAt(clockNs.getAsLong());
    }
  }

  /// Records a doubtful result of an idle job. It is no failure, but idleness no longer suffices.
  public synchronized void requireProbe() {
    idle();
    isFailing = true;
  }

  /// Whether the job has failed, and a probe would count now.
  public synchronized boolean needsProbe() {
    return isFailing && isMostlySuccessful();
  }

  private void add(int result) {
    long nowNs = clockNs.getAsLong();
    expire(nowNs);
    if (buckets.isEmpty() || nowNs - buckets.getLast().startNs >= BUCKET_NS) {
      buckets.add(new Bucket(nowNs));
    }
    buckets.getLast().successesLessFailures += result;
  }

  private boolean isMostlySuccessful() {
    expire(clockNs.getAsLong());
    long total = 0;
    for (Bucket bucket : buckets) {
      total += bucket.successesLessFailures;
    }
    return total >= 0;
  }

  private void expire(long nowNs) {
    while (!buckets.isEmpty() && nowNs - buckets.getFirst().startNs >= WINDOW_NS) {
      buckets.removeFirst();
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

    return Optional.of(cause.get().causing(what));
  }

  private long ageNs() {
    long thenNs = successNs;
    return clockNs.getAsLong() - thenNs;
  }
}
