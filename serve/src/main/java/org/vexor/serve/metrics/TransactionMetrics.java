package org.vexor.serve.metrics;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import org.vexor.tpu.history.HistoryCounts;
import org.vexor.tpu.history.HistoryListener.Step;
import org.vexor.tpu.history.LeaderStatistics;
import org.vexor.tpu.history.TransactionHistory;

/// Writes the Prometheus metrics of sent transactions, in total and by leader. A transaction has
/// landed when it is seen in a block.
public final class TransactionMetrics implements MetricsSource, Supplier<String> {
  private final TransactionHistory history;

  public TransactionMetrics(TransactionHistory history) {
    this.history = history;
  }

  /// Returns the current metrics in the Prometheus text format. Thread-safe.
  @Override
  public String get() {
    var out = new Exposition();
    write(out);
    return out.text();
  }

  @Override
  public void write(Exposition out) {
    HistoryCounts counts = history.counts();
    String stepsMetric = "vexor_transaction_steps_total";
    out.counter(
        stepsMetric, "Transaction events by stage, such as accepted, sent or seen in a block");
    for (Step step : Step.values()) {
      out.sample(
          stepsMetric, counts.of(step), Map.of("step", step.name().toLowerCase(Locale.ROOT)));
    }
    writeGauge(out, "vexor_transactions_open", "Pending transactions", counts.open());
    writeGauge(out, "vexor_transactions_kept", "Transactions in the status history", counts.kept());
    String evictedMetric = "vexor_transactions_forgotten_total";
    out.counter(evictedMetric, "Transactions evicted from the status history")
        .sample(evictedMetric, counts.forgotten(), Map.of());
    writeLeaderMetrics(out, history.leaders());
  }

  private static void writeGauge(Exposition out, String name, String help, long value) {
    out.gauge(name, help).sample(name, value, Map.of());
  }

  private static void writeLeaderMetrics(Exposition out, List<LeaderStatistics> leaders) {
    String name = "vexor_leader_transactions_total";
    out.counter(name, "Transactions by leader: sent, acknowledged and landed");
    for (LeaderStatistics leader : leaders) {
      writeStageCount(out, name, leader, "sent", leader.sent());
      writeStageCount(out, name, leader, "acknowledged", leader.acknowledged());
      writeStageCount(out, name, leader, "landed", leader.landed());
    }
    String ratioMetric = "vexor_leader_landing_ratio";
    out.gauge(ratioMetric, "Ratio of landed to sent transactions, by leader");
    leaders.forEach(leader -> out.sample(ratioMetric, leader.landingRate(), leaderLabel(leader)));
    String acknowledgeTimeMetric = "vexor_leader_acknowledge_seconds";
    out.histogram(acknowledgeTimeMetric, "Time from queueing to the leader's acknowledgement");
    leaders.forEach(
        leader ->
            out.buckets(acknowledgeTimeMetric, leader.acknowledgeTimes(), leaderLabel(leader)));
    String landingTimeMetric = "vexor_leader_landing_seconds";
    out.histogram(landingTimeMetric, "Time from acceptance to inclusion in the leader's block");
    leaders.forEach(
        leader -> out.buckets(landingTimeMetric, leader.landTimes(), leaderLabel(leader)));
  }

  private static void writeStageCount(
      Exposition out, String name, LeaderStatistics leader, String stage, long value) {
    var labels = new LinkedHashMap<>(leaderLabel(leader));
    labels.put("what", stage);
    out.sample(name, value, labels);
  }

  private static Map<String, String> leaderLabel(LeaderStatistics leader) {
    return Map.of("leader", leader.leader().toString());
  }
}
