package org.vexor.serve.simulation;

import java.util.Optional;
import java.util.function.Consumer;
import org.vexor.runtime.NodeListener;
import org.vexor.runtime.VexorNode;
import org.vexor.runtime.finality.FinalBlock;
import org.vexor.serve.simulation.FaultSchedule.Kind;
import org.vexor.serve.simulation.ReadinessInvariant.Job;
import org.vexor.turbine.block.BlockSummary;
import org.vexor.turbine.store.ChainEntry;

/// Applies the [ReadinessInvariant] to one process of a [SimulatedNode]. Its jobs are to complete,
/// finalize, store, stream and publish the cluster's current blocks, and to fetch their tables.
final class NodeReadiness implements NodeListener {
  private static final int MAX_FAILURE_SECONDS = 17;

  /// A block is current up to this many slots behind the cluster, and outdated beyond four times as
  /// many.
  private static final int CURRENT_SLOTS = 12;

  private final SimulatedCluster cluster;
  private final FaultSchedule faults;
  private final Consumer<String> trace;
  private final ReadinessInvariant invariant;
  private final Job completing;
  private final Job finalizing;
  private final Job streaming;
  private final Job fetching;
  private final Job publishing;
  private final Optional<Job> storing;
  private long storedSlot = -1;
  private long publishedSlot = -1;
  private boolean hasTracedFailure;

  NodeReadiness(
      SimulatedCluster cluster, FaultSchedule faults, boolean hasLedger, Consumer<String> trace) {
    this.cluster = cluster;
    this.faults = faults;
    this.trace = trace;
    invariant = new ReadinessInvariant(cluster::nanoTime);
    completing = invariant.add("completing", MAX_FAILURE_SECONDS, "no current block completed");
    finalizing =
        invariant.add(
            "finalizing",
            MAX_FAILURE_SECONDS,
            "no current block finalized|no current block completed yet");
    streaming = invariant.add("streaming", MAX_FAILURE_SECONDS, "no block streamed");
    // A table is overdue only some seconds after a block has needed it.
    fetching = invariant.add("fetching", 30, "lookup tables overdue");
    // The ledger and NATS may be idle, and so working, for some time after the last block.
    publishing = invariant.add("publishing", MAX_FAILURE_SECONDS + 3, "no block published to NATS");
    storing =
        Optional.of("storing")
            .filter(_ -> hasLedger)
            .map(name -> invariant.add(name, MAX_FAILURE_SECONDS + 3, "no block stored"));
  }

  @Override
  public void finished(BlockSummary block) {
    completing.succeeded();
    if (faults.isActive(Kind.STREAM_THREAD_STALL, cluster.slot())) {
      streaming.succeededInPart();
    } else {
      streaming.succeeded();
    }
  }

  @Override
  public void finalized(FinalBlock block) {
    onResult(finalizing, block.block().slot());
  }

  private void onResult(Job job, long slot) {
    long lag = cluster.slot() - slot;
    if (lag <= CURRENT_SLOTS) {
      job.succeeded();
    } else if (lag <= 4 * CURRENT_SLOTS) {
      job.succeededInPart();
    }
  }

  /// Checks the node's readiness.
  ///
  /// @param natsSlot the last slot that a consumer of the NATS stream has received as a block
  void check(VexorNode node, long natsSlot) {
    long slot = cluster.slot();
    if (!faults.isActive(Kind.NATS_OUTAGE, slot)) {
      // Another node may have published the block, and a consumer may wait for a rolled-back one.
      // The supervisor reports a stalled stream thread, but does not watch the simulated one.
      boolean isSlow =
          faults.isActive(Kind.NATS_LATENCY, slot)
              || faults.isActive(Kind.STREAM_THREAD_STALL, slot);
      if (isSlow || slot - natsSlot > CURRENT_SLOTS) {
        publishing.succeededInPart();
      } else if (natsSlot != publishedSlot) {
        publishing.succeeded();
      }
    }
    publishedSlot = natsSlot;
    if (!cluster.isRpcDown()) {
      if (cluster.areTablesLate() || faults.isActive(Kind.STREAM_THREAD_STALL, slot)) {
        fetching.succeededInPart();
      } else {
        fetching.succeeded();
      }
    }
    boolean isDiskDown =
        faults.isActive(Kind.DISK_WRITE_ERRORS, slot) || faults.isActive(Kind.DISK_STALL, slot);
    node.context()
        .ledger()
        .filter(_ -> !isDiskDown)
        .flatMap(ledger -> ledger.content().finality().last())
        .filter(entry -> entry instanceof ChainEntry.Block && entry.lastSlot() != storedSlot)
        .ifPresent(
            block -> {
              storedSlot = block.lastSlot();
              onResult(storing.orElseThrow(), storedSlot);
            });
    if (!isDiskDown && slot - storedSlot > CURRENT_SLOTS) {
      // Shreds are stored although their blocks are not finalized.
      storing.ifPresent(Job::succeededInPart);
    }
    Optional<String> reason = node.notReadyReason();
    invariant.check(reason);
    if (invariant.hasDetectedFailure() && !hasTracedFailure) {
      hasTracedFailure = true;
      trace.accept("not ready: " + reason.orElseThrow());
    }
  }
}
