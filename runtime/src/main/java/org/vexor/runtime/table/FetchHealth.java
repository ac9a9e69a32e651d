package org.vexor.runtime.table;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.vexor.runtime.health.JobHealth;
import org.vexor.runtime.health.Problem;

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
  private long lagSlots;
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

  /// Records how far the RPC node's latest response was behind the cluster.
  void onResponse(long newLagSlots) {
    lagSlots = newLagSlots;
  }

  long failureCount() {
    return failureCount;
  }

  /// Records whether a table is overdue. Call it once a second.
  void sample(long clusterSlot) {
    isStalled = false;
    for (TableRequests queue : queues) {
      isStalled |=
          queue.sampleWaitNs(clusterSlot) >= MAX_STALL_NS
              || (isBehind() && queue.awaitsSlot(clusterSlot));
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

  private boolean isBehind() {
    return lagSlots > JobHealth.MAX_LAG_SLOTS;
  }

  private Problem cause() {
    return new Problem(
        Problem.Kind.RPC_FAILURE,
        reason(),
        "check the RPC node (--rpc), and its limits for getMultipleAccounts");
  }

  private String reason() {
    if (failureCount > 0 && clockNs.getAsLong() - failureNs < JobHealth.TIMEOUT.toNanos()) {
      return failure;
    }
    return isBehind()
        ? "the RPC node is %d slots behind".formatted(lagSlots)
        : "the RPC node is too slow";
  }
}
