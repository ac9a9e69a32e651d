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
    String peers = "vexor_gossip_peers";
    out.gauge(peers, "Known gossip peers").sample(peers, node.contacts().size(), Map.of());
    String events = "vexor_gossip_events_total";
    out.counter(events, "Gossip counters by name");
    node.counters().all().forEach((name, count) -> out.sample(events, count, Map.of("name", name)));
  }
}
