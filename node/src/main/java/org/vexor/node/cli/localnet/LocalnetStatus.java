package org.vexor.node.cli.localnet;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.vexor.base.Metrics;
import org.vexor.localnet.LocalnetListener;
import org.vexor.localnet.SlotReport;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ComponentSource;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.Row;

/// Derives the "Cluster" entry of the dashboard's component list from the events of a localnet, and
/// forwards all events to another listener. The status is degraded until the nodes have discovered
/// each other, and while finalization is stalled. Events must come from one thread; reading the
/// status is thread-safe.
public final class LocalnetStatus implements LocalnetListener, ComponentSource {
  private final LocalnetListener delegate;

  /// Why no blocks are being finalized; empty while the cluster is healthy.
  private volatile String stallReason = "the nodes are discovering each other";

  private volatile String lastSlotSummary = "";
  private final LongAdder slotCount = new LongAdder();
  private final LongAdder skippedCount = new LongAdder();

  public LocalnetStatus(LocalnetListener delegate) {
    this.delegate = delegate;
  }

  /// Records that the nodes have discovered each other through gossip.
  @Override
  public void discovered(long elapsedNs) {
    stallReason = "";
    delegate.discovered(elapsedNs);
  }

  @Override
  public void slot(SlotReport report) {
    slotCount.increment();
    lastSlotSummary =
        "slot %d on %d of %d nodes%s"
            .formatted(
                report.slot(),
                report.completeOn(),
                report.nodes(),
                report
                    .finality()
                    .filter(finality -> finality.finalOn() > 0)
                    .map(
                        finality ->
                            ", finalized after "
                                + TimeUnit.NANOSECONDS.toMillis(finality.medianNs())
                                + " ms")
                    .orElse(""));
    delegate.slot(report);
  }

  /// Counts a slot that ended before its leader could start it.
  @Override
  public void skipped(long slot, int leaderIndex, long lateNs) {
    skippedCount.increment();
    delegate.skipped(slot, leaderIndex, lateNs);
  }

  /// Counts a slot that the cluster voted to skip.
  @Override
  public void passedOver(long slot, int leaderIndex, String reason) {
    skippedCount.increment();
    delegate.passedOver(slot, leaderIndex, reason);
  }

  /// Records why finalization has stalled. When it resumes, `reason` is empty.
  @Override
  public void standstill(long durationNs, String reason) {
    stallReason = reason;
    delegate.standstill(durationNs, reason);
  }

  /// Why the cluster is stalled; empty if it is not.
  Optional<Problem> problem() {
    return Optional.of(stallReason).filter(reason -> !reason.isEmpty()).map(Problem::of);
  }

  /// Returns the "Cluster" entry. Its suggested action for the operator is always the empty string.
  @Override
  public List<ComponentStatus> status() {
    var metrics = new Metrics();
    metrics.counter("slots", "Slots of the localnet", slotCount.sum());
    metrics.counter("skipped", "Skipped slots of the localnet", skippedCount.sum());
    return Row.named("Cluster").measured(lastSlotSummary, metrics).problem(problem()).toList();
  }
}
