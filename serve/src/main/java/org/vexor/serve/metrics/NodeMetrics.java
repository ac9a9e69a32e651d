package org.vexor.serve.metrics;

import java.util.List;
import java.util.Locale;
import org.vexor.packet.BackendReport;
import org.vexor.packet.report.EngineStatus;
import org.vexor.runtime.NodeContext;
import org.vexor.runtime.finality.FinalBlock.Evidence;
import org.vexor.turbine.source.SourceCounts;
import org.vexor.turbine.source.SourceStatistics;
import org.vexor.turbine.tvu.TvuReceiver;

/// The metrics of a node that no status row declares.
public record NodeMetrics(NodeContext node) implements MetricsSource {
  @Override
  public void write(Exposition out) {
    writeEngine(out, node.engineStatus());
    var blocks = out.counter("vexor_final_blocks_total", "Finalized blocks by kind of finality");
    for (Evidence kind : List.of(Evidence.FAST, Evidence.SLOW, Evidence.ANCESTOR)) {
      blocks.add(node.finality().metrics().count(kind), "finality", kind.label());
    }
    node.finalityMetrics()
        .samples()
        .forEach(sample -> ComponentMetrics.writeAlias(out, sample, List.of()));
    new ChainPosition(node).write(out);
    writeReceiver(out, node.receiver());
  }

  private static void writeReceiver(Exposition out, TvuReceiver receiver) {
    // Declared even while it has no sample, which the alias of a row's metric is not.
    var drops =
        out.counter(
            "vexor_tvu_dropped_total",
            "Packets dropped by the shred filter or signature verification, by reason");
    receiver.counters().drops().forEach((name, count) -> drops.add(count, "reason", name));
    for (SourceStatistics source : receiver.sourceStatistics()) {
      SourceCounts counts = source.total();
      out.family(
              "vexor_source_delay_seconds",
              "Delay behind the first copy of a shred; 0 for the first",
              "histogram")
          .addBuckets(
              SourceCounts.DELAY_BOUNDS_NS,
              counts.delaysUpTo(),
              counts.shreds(),
              counts.delaySumNs(),
              "source",
              source.name());
    }
  }

  private static void writeEngine(Exposition out, EngineStatus status) {
    BackendReport report = status.backend();
    EngineStatus.Totals totals = status.totals();
    out.gauge("vexor_backend_since_seconds", "Unix time since which the backend is in use")
        .add(report.since().getEpochSecond(), "backend", report.backend().label());
    out.counter("vexor_received_packets_total", "Packets received on the TVU port")
        .add(totals.received());
    out.counter("vexor_received_bytes_total", "Payload bytes received on the TVU port")
        .add(totals.receivedBytes());
    out.counter(
            "vexor_sent_packets_total",
            "Packets sent from the TVU port; forwarding, retransmit and repair have their own metrics")
        .add(totals.sent());
    out.counter("vexor_sent_bytes_total", "Payload bytes sent from the TVU port")
        .add(totals.sentBytes());
    var drops =
        out.counter(
            "vexor_dropped_packets_total", "Packets dropped before the shred filter, by reason");
    status
        .drops()
        .forEach(
            (reason, count) -> drops.add(count, "reason", reason.name().toLowerCase(Locale.ROOT)));
    var kernel = out.counter("vexor_kernel_counter_total", "Kernel counters of the packet backend");
    report.kernelCounters().forEach((name, value) -> kernel.add(value, "name", name));
  }
}
