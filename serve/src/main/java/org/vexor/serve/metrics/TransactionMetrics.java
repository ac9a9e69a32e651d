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
    String steps = "vexor_transaction_steps_total";
    out.counter(steps, "Transaction events by stage, such as accepted, sent or seen in a block");
    for (Step step : Step.values()) {
      out.sample(steps, counts.of(step), Map.of("step", step.name().toLowerCase(Locale.ROOT)));
    }
    gauge(out, "vexor_transactions_open", "Pending transactions", counts.open());
    gauge(out, "vexor_transactions_kept", "Transactions in the status history", counts.kept());
    String evicted = "vexor_transactions_forgotten_total";
    out.counter(evicted, "Transactions evicted from the status history")
        .sample(evicted, counts.forgotten(), Map.of());
    writeLeaderMetrics(out, history.leaders());
  }

  private static void gauge(Exposition out, String name, String help, long value) {
    out.gauge(name, help).sample(name, value, Map.of());
  }

  private static void writeLeaderMetrics(Exposition out, List<LeaderStatistics> leaders) {
    String name = "vexor_leader_transactions_total";
    out.counter(name, "Transactions by leader: sent, acknowledged and landed");
    for (LeaderStatistics each : leaders) {
      sample(out, name, each, "sent", each.sent());
      sample(out, name, each, "acknowledged", each.acknowledged());
      sample(out, name, each, "landed", each.landed());
    }
    String rate = "vexor_leader_landing_ratio";
    out.gauge(rate, "Ratio of landed to sent transactions, by leader");
    leaders.forEach(each -> out.sample(rate, each.landingRate(), label(each)));
    String acknowledged = "vexor_leader_acknowledge_seconds";
    out.histogram(acknowledged, "Time from queueing to the leader's acknowledgement");
    leaders.forEach(each -> out.buckets(acknowledged, each.acknowledgeTimes(), label(each)));
    String landed = "vexor_leader_landing_seconds";
    out.histogram(landed, "Time from acceptance to inclusion in the leader's block");
    leaders.forEach(each -> out.buckets(landed, each.landTimes(), label(each)));
  }

  private static void sample(
      Exposition out, String name, LeaderStatistics leader, String stage, long value) {
    var labels = new LinkedHashMap<>(label(leader));
    labels.put("what", stage);
    out.sample(name, value, labels);
  }

  private static Map<String, String> label(LeaderStatistics leader) {
    return Map.of("leader", leader.leader().toString());
  }
}
