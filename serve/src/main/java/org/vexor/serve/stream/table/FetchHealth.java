package org.vexor.serve.stream.table;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.vexor.runtime.internal.JobHealth;
import org.vexor.runtime.internal.Problem;

/// Whether requested lookup tables arrive. Failed requests are repeated even after their
/// subscribers have left, and so are the probe. Not thread-safe.
final class FetchHealth {
  /// How long a table may wait for a response. Shorter waits are normal, since the RPC node is
  /// often a few slots behind the shreds.
  private static final long MAX_STALL_NS = TimeUnit.SECONDS.toNanos(5);

  private final List<TableRequests> queues;
  private final JobHealth job;
  private final LongSupplier clockNs;
  private String failure = "";
  private long failureNs;
  private long failureCount;
  private boolean isStalled;

  FetchHealth(List<TableRequests> queues, LongSupplier clockNs) {
    this.queues = queues;
    this.clockNs = clockNs;
    job = new JobHealth("lookup tables overdue", clockNs);
    job.idle();
  }

  void onFailure(Exception e) {
    failureCount++;
    failureNs = clockNs.getAsLong();
    failure = String.valueOf(e.getMessage());
  }

  long failureCount() {
    return failureCount;
  }

  /// Records whether a table is overdue. Call it once a second.
  void sample(long clusterSlot) {
    isStalled = false;
    for (TableRequests queue : queues) {
      isStalled |= queue.sampleWaitNs(clusterSlot) >= MAX_STALL_NS;
    }
    if (isStalled) {
      job.failed();
    } else {
      job.succeeded();
    }
  }

  /// Why a table is overdue now; empty if none is.
  Optional<Problem> stall() {
    return Optional.of(cause()).filter(_ -> isStalled);
  }

  Optional<Problem> problem() {
    return job.problem(this::cause);
  }

  private Problem cause() {
    boolean hasFailedRecently =
        failureCount > 0 && clockNs.getAsLong() - failureNs < JobHealth.TIMEOUT.toNanos();
    return new Problem(
        hasFailedRecently ? failure : "the RPC node is too slow",
        "check the RPC node (--rpc), and its limits for getMultipleAccounts");
  }
}
