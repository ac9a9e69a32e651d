package org.vexor.runtime;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.vexor.base.Metrics;
import org.vexor.runtime.cluster.EpochFollower;
import org.vexor.runtime.finality.ChainLimits;
import org.vexor.runtime.finality.ChainListener;
import org.vexor.runtime.finality.FinalityRow;
import org.vexor.runtime.finality.FinalityTracker;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.ledger.Ledger;
import org.vexor.runtime.supervisor.Worker;
import org.vexor.turbine.store.ChainEntry;
import org.vexor.turbine.tvu.TvuReceiver;

/// Runs the finalized chain. Its progress controls the receiver's slot window, repair, and which
/// epochs are retained.
final class FinalityService extends ReportingService implements JobService {
  private final FinalityRow row;
  private final boolean isEnabled;
  private boolean hadFailure;

  /// Connects the chain to the parts that follow its progress.
  ///
  /// @param listener that of `tracker`
  FinalityService(
      NodeContext node,
      FinalityTracker tracker,
      ChainListener listener,
      TvuService tvu,
      Optional<Ledger> ledger) {
    TvuReceiver receiver = tvu.receiver();
    tracker.onProgress(
        progress -> {
          receiver.follow(progress);
          if (node.config.isRepairEnabled()) {
            ledger.ifPresent(opened -> opened.content().repairsFrom(progress.nextSlot()));
          }
          // Supplied shreds are forwarded like repaired ones, so none may be private.
          if (node.config.servesRepair()) {
            ledger.ifPresent(opened -> opened.supplyMissingBlocks(progress));
          }
          if (progress.finalizedSlot() >= 0) {
            node.epochs().ifPresent(epochs -> epochs.retainFrom(progress.nextSlot()));
          }
        });
    Consumer<ChainEntry> reportUnverified =
        entry -> {
          node.subscriptions().unverifiedChain.forEach(consumer -> consumer.accept(entry));
          if (entry instanceof ChainEntry.Gap gap) {
            tracker.metrics().gap(gap);
            node.log().warn("without verified finality: " + gap.describe());
            listener.unverifiedGap(gap);
          }
        };
    tracker.followTower(receiver::newestSlot, reportUnverified);
    tracker.followUnverified(
        ledger.map(Ledger::resumeUnverifiedAfter).orElse(-1L),
        receiver::newestSlot,
        entry -> {
          ledger.ifPresent(opened -> opened.unverified(entry.lastSlot()));
          reportUnverified.accept(entry);
        });
    node.epochs().ifPresent(epochs -> epochs.compareWith(receiver::newestSlot));
    isEnabled = node.config.verifiesFinality();
    tracker.metrics().compareWith(tvu.watch().receiveHealth()::clusterSlot);
    row =
        new FinalityRow(
            tracker.metrics(),
            node.ranks(),
            tvu.watch().receiveHealth()::clusterSlot,
            tvu.watch().receiveHealth()::shredProblem);
    rows.add(row);
    node.supervisor().everySecond(() -> logFailure(node));
  }

  /// Creates the chain. The TVU needs it, so it precedes this service.
  static FinalityTracker openTracker(
      NodeContext node, Optional<Ledger> ledger, ChainListener listener) {
    var tracker =
        new FinalityTracker(
            node.ranks(),
            node.shredVersion(),
            node.config.isRepairEnabled() ? node.config.repair : ChainLimits.WITHOUT_REPAIR,
            ledger.map(Ledger::resumeAfter).orElse(-1L),
            node.environment()::nanoTime,
            List.of(listener));
    ledger.ifPresent(
        opened ->
            tracker.resumeFrom(
                opened.content().finality(), () -> rpcSlot(node), opened::moveAside));
    node.supervisor().add(Worker.parking(tracker, tracker::await).with(Worker.Policy.CRITICAL));
    return tracker;
  }

  private static OptionalLong rpcSlot(NodeContext node) {
    return node.epochs()
        .map(EpochFollower::latestPoll)
        .filter(known -> known.failing().isEmpty())
        .map(known -> OptionalLong.of(known.slot()))
        .orElse(OptionalLong.empty());
  }

  /// Why the node cannot finalize the blocks that it receives; see [FinalityRow#failure].
  Optional<String> failure() {
    return row.failure();
  }

  Metrics metrics() {
    return row.metrics();
  }

  private void logFailure(NodeContext node) {
    Optional<String> failure = failure().filter(_ -> isEnabled);
    if (!hadFailure) {
      failure.ifPresent(
          reason -> node.log().named("finality").warn("cannot finalize blocks: " + reason));
    }
    hadFailure = failure.isPresent();
  }

  @Override
  public Optional<Problem> problem() {
    return isEnabled ? row.readinessProblem() : Optional.empty();
  }
}
