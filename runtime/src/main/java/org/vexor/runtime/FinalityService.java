package org.vexor.runtime;

import java.util.Optional;
import java.util.OptionalLong;
import org.vexor.runtime.cluster.EpochFollower;
import org.vexor.runtime.finality.ChainLimits;
import org.vexor.runtime.finality.FinalityRow;
import org.vexor.runtime.finality.FinalityTracker;
import org.vexor.runtime.ledger.Ledger;
import org.vexor.runtime.supervisor.Worker;
import org.vexor.turbine.store.ChainEntry;

/// Runs the finalized chain. Its progress controls the receiver's slot window, repair, and which
/// epochs are retained.
final class FinalityService extends ReportingService {
  private volatile Optional<FinalityRow> row = Optional.empty();
  private boolean isEnabled;
  private boolean hadFailure;

  /// Creates the chain, once all services have subscribed and before the TVU opens.
  void open(NodeContext node) {
    var tracker =
        new FinalityTracker(
            node.ranks(),
            node.shredVersion(),
            node.config.isRepairEnabled() ? node.config.repair : ChainLimits.WITHOUT_REPAIR,
            node.ledger.map(Ledger::resumeAfter).orElse(-1L),
            node.environment()::nanoTime,
            node.subscriptions().chain);
    node.ledger.ifPresent(
        ledger ->
            tracker.resumeFrom(
                ledger.content().finality(), () -> rpcSlot(node), ledger::moveAside));
    node.finality = tracker;
    node.supervisor().add(Worker.parking(tracker, tracker::await).with(Worker.Policy.CRITICAL));
  }

  private static OptionalLong rpcSlot(NodeContext node) {
    return node.epochs()
        .map(EpochFollower::latestPoll)
        .filter(known -> known.failing().isEmpty())
        .map(known -> OptionalLong.of(known.slot()))
        .orElse(OptionalLong.empty());
  }

  @Override
  public void start(NodeContext node) {
    node.finality()
        .onProgress(
            progress -> {
              node.receiver().follow(progress);
              if (node.config.isRepairEnabled()) {
                node.ledger.ifPresent(ledger -> ledger.content().repairsFrom(progress.nextSlot()));
              }
              // Supplied shreds are forwarded like repaired ones, so none may be private.
              if (node.config.servesRepair()) {
                node.ledger.ifPresent(ledger -> ledger.supplyMissingBlocks(progress));
              }
              if (progress.finalizedSlot() >= 0) {
                node.epochs().ifPresent(epochs -> epochs.retainFrom(progress.nextSlot()));
              }
            });
    node.finality()
        .followUnverified(
            node.ledger.map(Ledger::resumeUnverifiedAfter).orElse(-1L),
            node.receiver()::newestSlot,
            entry -> onClaimedEntry(node, entry));
    node.epochs().ifPresent(epochs -> epochs.compareWith(node.receiver()::newestSlot));
    isEnabled = node.config.verifiesFinality();
    node.finality().metrics().compareWith(node.watch().receiveHealth()::clusterSlot);
    var status =
        new FinalityRow(
            node.finality().metrics(),
            node.ranks(),
            node.receiver()::newestSlot,
            node.watch().receiveHealth()::shredProblem);
    rows.add(status);
    row = Optional.of(status);
    node.supervisor().everySecond(() -> logFailure(node));
  }

  /// Why the node cannot finalize the blocks that it receives; see [FinalityRow#failure].
  Optional<String> failure() {
    return row.flatMap(FinalityRow::failure);
  }

  private void logFailure(NodeContext node) {
    Optional<String> failure = failure().filter(_ -> isEnabled);
    if (!hadFailure) {
      failure.ifPresent(why -> node.log().named("finality").warn("cannot finalize blocks: " + why));
    }
    hadFailure = failure.isPresent();
  }

  private static void onClaimedEntry(NodeContext node, ChainEntry entry) {
    node.ledger.ifPresent(ledger -> ledger.unverified(entry.lastSlot()));
    node.subscriptions().unverifiedChain.forEach(consumer -> consumer.accept(entry));
    if (entry instanceof ChainEntry.Gap gap) {
      node.finality().metrics().gap(gap);
      node.log().warn("without verified finality: " + gap.describe());
      node.subscriptions().chain.forEach(listener -> listener.unverifiedGap(gap));
    }
  }

  @Override
  public Optional<String> notReadyReason() {
    return row.filter(_ -> isEnabled).flatMap(FinalityRow::notReadyReason);
  }
}
