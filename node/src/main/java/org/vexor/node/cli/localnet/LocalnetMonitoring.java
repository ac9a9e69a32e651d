package org.vexor.node.cli.localnet;

import java.util.Map;
import org.vexor.localnet.Localnet;
import org.vexor.node.cli.options.HttpOptions;
import org.vexor.packet.report.EngineStatus;
import org.vexor.packet.report.RateSampler;
import org.vexor.runtime.status.Components;
import org.vexor.serve.dashboard.GossipJson;
import org.vexor.serve.dashboard.MonitoringSources;
import org.vexor.serve.dashboard.SlotsJson;
import org.vexor.serve.dashboard.TrafficJson;
import org.vexor.serve.dashboard.TransactionsJson;
import org.vexor.serve.metrics.TransactionMetrics;
import org.vexor.turbine.tvu.TvuReceiver;
import org.vexor.turbine.verify.SlotLeaders;

/// Builds the data sources of the dashboard, the metrics and the health check of `vexor localnet`.
/// Slots, traffic and gossip are shown as the first node sees them.
final class LocalnetMonitoring {
  private LocalnetMonitoring() {}

  static MonitoringSources of(Localnet localnet, LocalnetStatus clusterStatus) {
    var components = new Components();
    components.add(clusterStatus);
    TvuReceiver receiver = localnet.receiver();
    var rates = new RateSampler(receiver.engine().counters(), System::nanoTime);
    var feed = HttpOptions.createFeed("localnet", components);
    // The second argument of feed.add() is the polling interval in ticks of 500 ms.
    feed.add(
        "slots",
        1,
        new SlotsJson(
            receiver.progress(),
            localnet.view()::rootedSlot,
            SlotLeaders.of(localnet.cluster().schedule()),
            System::nanoTime));
    feed.add(
        "traffic",
        2,
        () -> TrafficJson.of(EngineStatus.of(receiver.engine(), rates), receiver, Map.of()));
    feed.add("gossip", 4, () -> GossipJson.of(localnet.contacts()));
    localnet
        .transactions()
        .ifPresent(history -> feed.add("transactions", 2, () -> TransactionsJson.of(history)));

    return new MonitoringSources(
        feed,
        out ->
            localnet
                .transactions()
                .ifPresent(history -> new TransactionMetrics(history).write(out)),
        clusterStatus::problem);
  }
}
