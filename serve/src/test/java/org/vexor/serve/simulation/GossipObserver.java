package org.vexor.serve.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.vexor.gossip.node.GossipCount;
import org.vexor.runtime.VexorNode;
import org.vexor.runtime.cluster.GossipRow;
import org.vexor.runtime.cluster.Membership;

/// Checks that a running node keeps gossiping whatever its wall clock does, and that its status
/// names the clock exactly while that is wrong.
final class GossipObserver {
  /// Twice the interval of pull rounds.
  private static final long MAX_PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

  private final Membership membership;
  private final SimulatedCluster cluster;
  private long pullRequests;
  private long pulledNs;

  GossipObserver(VexorNode node, SimulatedCluster cluster) {
    membership = node.context().membership().orElseThrow();
    this.cluster = cluster;
    pulledNs = cluster.nanoTime();
  }

  /// Whether the node knows all validators as repair peers.
  boolean hasJoined() {
    return membership.repairPeers().stream()
            .filter(
                peer ->
                    cluster.chain.validators().stream()
                        .anyMatch(validator -> validator.publicKey().equals(peer.identity())))
            .count()
        == cluster.chain.validators().size();
  }

  /// Call it after each step of the node.
  void check() {
    long sent = membership.node().counters().get(GossipCount.SENT_PULL_REQUESTS);
    if (sent == pullRequests) {
      assertTrue(cluster.nanoTime() - pulledNs <= MAX_PAUSE_NS, "pull rounds must not pause");
      return;
    }
    pullRequests = sent;
    pulledNs = cluster.nanoTime();
    String reason = new GossipRow(membership).status().getFirst().reason();
    assertEquals(cluster.clockOffsetMs > 0, reason.contains("clock stepped 540 s forward"), reason);
    assertEquals(
        cluster.clockOffsetMs < 0, reason.contains("clock stepped 540 s backward"), reason);
  }
}
