package org.vexor.gossip.node;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.vexor.gossip.TestIdentities;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.packet.Endpoint;

final class MovedNodeTest {
  private static final int NODES = 8;

  /// Well below the periodic refresh of the contact info.
  private static final long AT_ONCE_MS = 1_500;

  @Test
  void othersHearAtOnceWhereANodeIsReachedNow() {
    try (var cluster = new SimulatedCluster(3)) {
      cluster.add(0, NODES);
      assertTrue(cluster.runUntil(() -> cluster.complete() == NODES, 60_000) >= 0);
      Endpoint elsewhere = Endpoint.parse("192.0.2.7:9000");
      GossipNode moving = cluster.member(5).node;
      assertTrue(
          moving.sockets(Map.of(SocketKey.GOSSIP, moving.gossip(), SocketKey.TVU, elsewhere)));
      long tookMs =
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
                                  .filter(elsewhere::equals)
                                  .isPresent()),
              AT_ONCE_MS);
      assertTrue(tookMs >= 0, "not within " + AT_ONCE_MS + " ms");
    }
  }
}
