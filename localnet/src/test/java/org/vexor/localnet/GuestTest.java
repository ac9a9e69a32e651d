package org.vexor.localnet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.NodeConfig;
import org.vexor.runtime.NodeContext;
import org.vexor.runtime.Service;
import org.vexor.runtime.VexorNode;
import org.vexor.runtime.status.ComponentStatus;

/// An external node that joins a localnet through gossip.
final class GuestTest {
  private static final LocalnetOptions OPTIONS =
      LocalnetOptions.DEFAULT.withNodes(3).withTransactionsPerSecond(4);

  @Test
  void receivesEveryShredOfEveryLeaderOnce() throws Exception {
    Endpoint votor = Endpoint.loopback(9);
    var listensToVotes =
        new Service() {
          @Override
          public void prepare(NodeContext node) {
            node.advertise(SocketKey.ALPENGLOW, () -> votor);
          }
        };
    try (var simulation = new Simulation(OPTIONS.withSlots(4))) {
      VexorNode external = simulation.join(NodeConfig.builder().service(listensToVotes));
      simulation.produce(0);
      assertEquals(
          Map.of(external.context().identity().publicKey(), votor),
          simulation.localnet.validators().get(1).externalSockets(SocketKey.ALPENGLOW));
      Simulation.Outcome outcome = simulation.finish();
      assertTrue(outcome.summary().isGood(), outcome.toString());
      assertEquals(4, external.context().receiver().finishedBlocks());
      assertEquals(
          outcome.reports().stream().mapToLong(SlotReport::shreds).sum(),
          external.context().receiver().port().counters().received());
    }
  }

  @Test
  void isHealthyAndFindsRepairPeersByDefault() throws Exception {
    LocalnetRules rules = LocalnetRules.DEFAULT.withConsensus(Consensus.ALPENGLOW).withTree();
    try (var simulation = new Simulation(OPTIONS.withSlots(12).withLoss(0.2).withRules(rules))) {
      VexorNode external = simulation.join(NodeConfig.builder());
      var membership = external.context().membership().orElseThrow();
      simulation.discover(() -> membership.repairPeers().size() == 3);
      simulation.produce(0);

      assertEquals(Optional.empty(), external.notReadyReason());
      assertEquals(
          List.of(),
          external.status().stream()
              .filter(row -> row.state() == ComponentStatus.State.DEGRADED)
              .toList());
      assertEquals(3, membership.repairPeers().size());
      assertEquals(12, external.context().receiver().finishedBlocks());
    }
  }
}
