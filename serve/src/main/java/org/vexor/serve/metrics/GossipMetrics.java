package org.vexor.serve.metrics;

import java.util.Map;
import org.vexor.gossip.node.GossipNode;

/// Writes the number of gossip peers and the gossip counters as Prometheus metrics.
final class GossipMetrics implements MetricsSource {
  private final GossipNode node;

  GossipMetrics(GossipNode node) {
    this.node = node;
  }

  @Override
  public void write(Exposition out) {
    String peersMetric = "vexor_gossip_peers";
    out.gauge(peersMetric, "Known gossip peers")
        .sample(peersMetric, node.contacts().size(), Map.of());
    String eventsMetric = "vexor_gossip_events_total";
    out.counter(eventsMetric, "Gossip counters by name");
    node.counters()
        .snapshot()
        .forEach((name, count) -> out.sample(eventsMetric, count, Map.of("name", name)));
  }
}
