package org.vexor.runtime.sending;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import org.vexor.base.Metrics;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.Row;
import org.vexor.tpu.history.HistoryCounts;
import org.vexor.tpu.history.HistoryListener.Step;
import org.vexor.tpu.landing.EndReason;
import org.vexor.tpu.landing.SendTransactionService;
import org.vexor.tpu.leader.LeaderPlan;
import org.vexor.tpu.send.LossReason;

/// The `TPU client` row of the node's status.
public final class SendingRow {
  private SendingRow() {}

  public static ComponentStatus of(
      SendTransactionService service, Optional<Problem> problem, long droppedEvents) {
    LeaderPlan plan = service.plan();
    HistoryCounts counts = service.history().counts();
    var metrics = new Metrics();
    metrics.counter(
        "transactions_accepted", "Transactions accepted for sending", counts.of(Step.ACCEPTED));
    metrics.counter("transactions_seen", "Transactions seen in a block", counts.of(Step.SEEN));
    metrics.counter("transactions_expired", "Transactions that expired", counts.of(Step.EXPIRED));
    metrics.gauge("transactions_open_now", "Pending transactions", counts.open());
    service
        .endCounts()
        .forEach(
            (reason, count) ->
                metrics.counter(
                    "ended_" + name(reason), "Transactions that are no longer tracked", count));
    metrics.counter(
        "retry_pool_overflows",
        "Transactions sent only once because the retry pool was full",
        service.poolOverflows());
    metrics.counter(
        "cancelled_attempts",
        "Queued attempts that were not sent: the transaction ended or paused, or the leader was excluded",
        service.sender().counters().losses(LossReason.NO_LONGER_WANTED));
    metrics.counter(
        "dropped_attempts",
        "Attempts dropped at a leader's full queue",
        service.sender().counters().losses(LossReason.QUEUE_FULL));
    metrics.counter("dropped_block_events", "Block events dropped at a full queue", droppedEvents);
    return Row.named("TPU client")
        .reason(plan.problem().orElseGet(() -> describe(plan)))
        .measured(
            "%d transactions, %d landed, %d pending"
                .formatted(counts.of(Step.ACCEPTED), counts.of(Step.SEEN), counts.open()),
            metrics)
        .problem(problem)
        .build();
  }

  /// Describes the transactions that have ended without landing between two readings of
  /// [SendTransactionService#endCounts]; empty if there are none.
  public static Optional<String> describeLosses(
      Map<EndReason, Long> before, Map<EndReason, Long> after) {
    var losses = new StringJoiner(" ");
    after.forEach(
        (reason, total) -> {
          long count = total - before.getOrDefault(reason, 0L);
          if (count > 0 && reason != EndReason.SUCCEEDED && reason != EndReason.FAILED) {
            losses.add(name(reason) + "=" + count);
          }
        });
    return losses.length() == 0
        ? Optional.empty()
        : Optional.of("transactions that ended without a result in the last minute: " + losses);
  }

  private static String name(EndReason reason) {
    return reason.name().toLowerCase(Locale.ROOT);
  }

  private static String describe(LeaderPlan plan) {
    return plan.estimate()
        .map(
            estimate ->
                "slot %d from %s, %d upcoming leaders"
                    .formatted(estimate.slot(), estimate.basis(), plan.targets().size()))
        .orElse("");
  }
}
