package org.vexor.runtime.supervisor;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.vexor.runtime.status.NodeLog;

/// The progress and the exceptions of one supervised thread. That thread writes; reads are
/// thread-safe.
final class Heartbeat {
  private static final long STALL_NS = TimeUnit.SECONDS.toNanos(5);
  private static final long BLOCKING_STALL_NS = TimeUnit.MINUTES.toNanos(3);

  /// How long an exception stays in the status, and the minimum interval between logged exceptions.
  private static final long ERROR_NS = TimeUnit.SECONDS.toNanos(30);

  /// What a thread may wait for. A call has its own deadline and reports its own failure, but a
  /// slow disk shows only here.
  enum Wait {
    NOTHING,
    DISK,
    CALLS
  }

  private final String name;
  private final Wait waitsFor;
  private final AtomicLong beatNs;
  private final AtomicLong errors = new AtomicLong();
  private volatile String lastError = "";
  private volatile long errorNs;
  private long loggedNs;

  Heartbeat(String name, Wait waitsFor, long nowNs) {
    this.name = name;
    this.waitsFor = waitsFor;
    beatNs = new AtomicLong(nowNs);
    errorNs = nowNs - ERROR_NS;
    loggedNs = errorNs;
  }

  String name() {
    return name;
  }

  void beat(long nowNs) {
    beatNs.setRelease(nowNs);
  }

  void error(Exception error, long nowNs, NodeLog log) {
    long count = errors.incrementAndGet();
    lastError = error.toString();
    errorNs = nowNs;
    if (nowNs - loggedNs >= ERROR_NS) {
      loggedNs = nowNs;
      log.log(System.Logger.Level.ERROR, "exception " + count + " in thread " + name, error);
    }
  }

  long errors() {
    return errors.get();
  }

  boolean isStalled(long nowNs) {
    return nowNs - beatNs.getAcquire() > (waitsFor == Wait.NOTHING ? STALL_NS : BLOCKING_STALL_NS);
  }

  Optional<String> problem(long nowNs) {
    long silentNs = nowNs - beatNs.getAcquire();
    if (silentNs > (waitsFor == Wait.CALLS ? BLOCKING_STALL_NS : STALL_NS)) {
      return Optional.of(
          "thread %s has been stalled for %d s"
              .formatted(name, TimeUnit.NANOSECONDS.toSeconds(silentNs)));
    }
    return nowNs - errorNs < ERROR_NS
        ? Optional.of("thread " + name + " threw " + lastError)
        : Optional.empty();
  }
}
