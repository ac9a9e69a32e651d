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
  /// How long requests may go without a response. Shorter waits are normal, since the RPC node is
  /// often a few slots behind the shreds.
  private static final long MAX_STALL_NS = TimeUnit.SECONDS.toNanos(5);

  private final List<TableRequests> queues;
  private final JobHealth job;
  private String failure = "the RPC node does not respond";
  private long failureCount;
  private boolean isStalled;

  FetchHealth(List<TableRequests> queues, LongSupplier clockNs) {
    this.queues = queues;
    job = new JobHealth("no lookup table fetched", clockNs);
    job.idle();
  }

  void onFailure(Exception e) {
    failureCount++;
    failure = String.valueOf(e.getMessage());
  }

  long failureCount() {
    return failureCount;
  }

  /// Records whether a table is overdue. Call it once a second.
  void sample(long clusterSlot) {
    isStalled = false;
    for (TableRequests queue : queues) {
      isStalled |= queue.sampleStallNs(clusterSlot) >= MAX_STALL_NS;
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
    return new Problem(failure, "check the RPC node (--rpc)");
  }
}
