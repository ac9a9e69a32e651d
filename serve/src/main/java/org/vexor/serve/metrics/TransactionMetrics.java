package org.vexor.serve.metrics;

import java.util.Locale;
import org.vexor.tpu.history.HistoryCounts;
import org.vexor.tpu.history.HistoryListener.Step;
import org.vexor.tpu.history.LeaderStatistics;
import org.vexor.tpu.history.TransactionHistory;

/// Writes the Prometheus metrics of sent transactions, in total and by leader. A transaction has
/// landed when it is seen in a block.
public record TransactionMetrics(TransactionHistory history) implements MetricsSource {
  @Override
  public void write(Exposition out) {
    HistoryCounts counts = history.counts();
    var steps =
        out.counter(
            "vexor_transaction_steps_total",
            "Transaction events by stage, such as accepted, sent or seen in a block");
    for (Step step : Step.values()) {
      steps.add(counts.of(step), "step", step.name().toLowerCase(Locale.ROOT));
    }
    out.gauge("vexor_transactions_open", "Pending transactions").add(counts.open());
    out.gauge("vexor_transactions_kept", "Transactions in the status history").add(counts.kept());
    out.counter(
            "vexor_transactions_forgotten_total", "Transactions evicted from the status history")
        .add(counts.forgotten());
    var stages =
        out.counter(
            "vexor_leader_transactions_total",
            "Transactions by leader: sent, acknowledged, landed, and missed (acknowledged, pending for a whole slot of the leader, then included by another)");
    var ratios =
        out.gauge(
            "vexor_leader_landing_ratio",
            "Landed / (landed + missed) transactions since the start, by leader; absent until the leader has either");
    var acknowledgeTimes =
        out.family(
            "vexor_leader_acknowledge_seconds",
            "Time from queueing to the leader's acknowledgement",
            "histogram");
    var landingTimes =
        out.family(
            "vexor_leader_landing_seconds",
            "Time from acceptance to inclusion in the leader's block",
            "histogram");
    for (LeaderStatistics leader : history.leaders()) {
      String name = leader.leader().toString();
      stages.add(leader.sent(), "leader", name, "what", "sent");
      stages.add(leader.acknowledged(), "leader", name, "what", "acknowledged");
      stages.add(leader.landed(), "leader", name, "what", "landed");
      stages.add(leader.missed(), "leader", name, "what", "missed");
      leader.landingRate().ifPresent(ratio -> ratios.add(ratio, "leader", name));
      acknowledgeTimes.addBuckets(leader.acknowledgeTimes(), "leader", name);
      landingTimes.addBuckets(leader.landTimes(), "leader", name);
    }
  }
}
