package org.vexor.serve.metrics;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.vexor.gossip.node.GossipNode;
import org.vexor.packet.BackendReport;
import org.vexor.packet.report.EngineStatus;
import org.vexor.runtime.finality.FinalityStatistics;
import org.vexor.serve.http.Refusals;
import org.vexor.tpu.history.TransactionHistory;
import org.vexor.turbine.source.SourceStatistics;
import org.vexor.turbine.tvu.IntakeCounters;
import org.vexor.turbine.tvu.TvuReceiver;

/// Supplies a node's metrics in the Prometheus text format. They come from the same counters as the
/// summary that the node prints at shutdown.
public final class NodeMetrics implements Supplier<String> {
  private static final double NS_PER_SECOND = 1e9;

  private final Supplier<EngineStatus> engine;
  private final TvuReceiver receiver;
  private final List<MetricsSource> metricsSources = new CopyOnWriteArrayList<>();

  /// Creates a supplier with the metrics of the packet engine and the TVU. The `add` methods add
  /// others.
  ///
  /// @param engine supplies the current status of the packet engine that `receiver` reads from
  public NodeMetrics(Supplier<EngineStatus> engine, TvuReceiver receiver) {

    this.engine = engine;
    this.receiver = receiver;
  }

  /// Adds the gossip metrics.
  public void add(GossipNode gossip) {
    metricsSources.add(new GossipMetrics(gossip));
  }

  /// Adds the metrics of sent transactions.
  public void add(TransactionHistory transactions) {
    metricsSources.add(new TransactionMetrics(transactions));
  }

  /// Adds the counts of the requests that the JSON-RPC proxy has refused.
  public void add(Refusals rpcRefusals) {
    metricsSources.add(out -> RefusalMetrics.writeRpc(out, rpcRefusals));
  }

  /// Adds the node's position in the chain.
  public void add(ChainPosition chain) {
    metricsSources.add(chain::write);
  }

  /// Adds the finality metrics.
  public void add(FinalityStatistics finality) {
    metricsSources.add(new FinalityMetrics(finality));
  }

  /// Returns the current metrics in the Prometheus text format. Thread-safe.
  @Override
  public String get() {
    var out = new Exposition();

    writeEngine(out, engine.get());
    writeTvu(out, receiver.counters());
    if (!receiver.sourceStatistics().isEmpty()) {
      writeSourceStats(out, receiver.sourceStatistics());
    }
    metricsSources.forEach(source -> source.write(out));
    return out.text();
  }

  private static void writeEngine(Exposition out, EngineStatus status) {
    BackendReport report = status.backend();
    out.gauge("vexor_backend_since_seconds", "Unix time since which the backend is in use")
        .sample(
            "vexor_backend_since_seconds",
            report.since().getEpochSecond(),
            Map.of("backend", report.backend().label()));
    writeCounter(
        out,
        "vexor_received_packets",
        "Packets received on the TVU port",
        status.totals().received());
    writeCounter(
        out,
        "vexor_received_bytes",
        "Payload bytes received on the TVU port",
        status.totals().receivedBytes());
    writeCounter(
        out,
        "vexor_sent_packets",
        "Packets sent from the TVU port; forwarding, retransmit and repair have their own metrics",
        status.totals().sent());
    writeCounter(
        out,
        "vexor_sent_bytes",
        "Payload bytes sent from the TVU port",
        status.totals().sentBytes());
    String droppedMetric = "vexor_dropped_packets_total";
    out.counter(droppedMetric, "Packets dropped before the shred filter, by reason");
    status
        .drops()
        .forEach(
            (reason, count) ->
                out.sample(
                    droppedMetric,
                    count,
                    Map.of("reason", reason.name().toLowerCase(Locale.ROOT))));
    String kernelMetric = "vexor_kernel_counter_total";
    out.counter(kernelMetric, "Kernel counters of the packet backend");
    report
        .kernelCounters()
        .forEach((name, value) -> out.sample(kernelMetric, value, Map.of("name", name)));
  }

  private void writeTvu(Exposition out, IntakeCounters counters) {
    writeCounter(
        out, "vexor_tvu_datagrams", "Packets that reached the shred filter", counters.datagrams());
    writeCounter(out, "vexor_tvu_kept", "Shreds accepted", counters.kept());
    writeCounter(out, "vexor_tvu_duplicates", "Duplicate shreds", counters.duplicates());
    writeCounter(
        out,
        "vexor_tvu_surplus",
        "Shreds that arrived after their slot was complete",
        counters.surplus());
    String droppedMetric = "vexor_tvu_dropped_total";
    out.counter(
        droppedMetric, "Packets dropped by the shred filter or signature verification, by reason");
    counters
        .drops()
        .forEach((name, value) -> out.sample(droppedMetric, value, Map.of("reason", name)));
    writeCounter(out, "vexor_tvu_blocks_complete", "Blocks completed", receiver.finishedBlocks());
    writeCounter(out, "vexor_tvu_slots_abandoned", "Slots abandoned", receiver.abandonedSlots());
  }

  private static void writeSourceStats(Exposition out, List<SourceStatistics> sourceStats) {
    writeCounterBySource(
        out, "shreds", "Distinct shreds by source", sourceStats, SourceStatistics::shreds);
    writeCounterBySource(
        out,
        "first",
        "Shreds that this source delivered first",
        sourceStats,
        SourceStatistics::first);
    writeCounterBySource(
        out,
        "lost",
        "Packets dropped because the queue was full",
        sourceStats,
        SourceStatistics::lost);
    String leadMetric = "vexor_source_ahead_seconds";
    out.gauge(leadMetric, "Median lead over the next source");
    for (SourceStatistics source : sourceStats) {
      source
          .medianLeadNs()
          .ifPresent(
              ns -> out.sample(leadMetric, ns / NS_PER_SECOND, Map.of("source", source.name())));
    }
  }

  private static void writeCounterBySource(
      Exposition out,
      String suffix,
      String help,
      List<SourceStatistics> sourceStats,
      ToLongFunction<SourceStatistics> getter) {
    String name = "vexor_source_" + suffix + "_total";
    out.counter(name, help);
    for (SourceStatistics source : sourceStats) {
      out.sample(name, getter.applyAsLong(source), Map.of("source", source.name()));
    }
  }

  /// Writes a counter without labels, and appends `_total` to its name.
  private static void writeCounter(Exposition out, String name, String help, long value) {
    String metricName = name + "_total";
    out.counter(metricName, help).sample(metricName, value, Map.of());
  }
}
