package org.vexor.gossip.node;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.vexor.gossip.TestIdentities;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.packet.Endpoint;

final class MovedNodeTest {
  private static final int NODES = 8;

  /// Well below the 7.5 s refresh interval of contact infos, so that a periodic refresh is unlikely
  /// to satisfy the test.
  private static final long PROPAGATION_TIMEOUT_MS = 1_500;

  @Test
  void socketChangePropagatesImmediately() {
    try (var cluster = new SimulatedCluster(3)) {
      cluster.add(0, NODES);
      assertTrue(cluster.runUntil(() -> cluster.convergedCount() == NODES, 60_000) >= 0);
      Endpoint newTvu = Endpoint.parse("192.0.2.7:9000");
      GossipNode movedNode = cluster.member(5).node;
      assertTrue(
          movedNode.sockets(Map.of(SocketKey.GOSSIP, movedNode.gossip(), SocketKey.TVU, newTvu)));
      long elapsedMs =
          cluster.runUntil(
              () ->
                  cluster.members().stream()
                      .filter(member -> member.number != 5)
                      .allMatch(
                          member ->
                              member
                                  .node
                                  .contact(TestIdentities.key(5))
                                  .flatMap(contact -> contact.socket(SocketKey.TVU))
                                  .filter(newTvu::equals)
                                  .isPresent()),
              PROPAGATION_TIMEOUT_MS);
      assertTrue(elapsedMs >= 0, "not within " + PROPAGATION_TIMEOUT_MS + " ms");
    }
  }
}
