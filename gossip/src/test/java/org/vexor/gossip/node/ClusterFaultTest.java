package org.vexor.gossip.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.vexor.gossip.TestIdentities.SHRED_VERSION;
import static org.vexor.gossip.TestIdentities.START_MS;
import static org.vexor.gossip.TestIdentities.address;
import static org.vexor.gossip.TestIdentities.key;
import static org.vexor.gossip.TestIdentities.signer;

import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.vexor.gossip.crds.CrdsData;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.node.SimulatedCluster.Member;
import org.vexor.gossip.table.InsertOutcome;
import org.vexor.gossip.table.Stakes;
import org.vexor.packet.Endpoint;
import org.vexor.solana.Pubkey;
import org.vexor.solana.transaction.Octets;

/// Tests how a cluster handles outages, restarts, clock skew and invalid values.
final class ClusterFaultTest {
  private static final int NODES = 8;

  private final SimulatedCluster cluster = new SimulatedCluster(5);

  @BeforeEach
  void start() {
    cluster.add(0, NODES);
    assertTrue(cluster.runUntil(() -> cluster.convergedCount() == NODES, 20_000) > 0);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void pausedNodeExpiresAndRejoins() {
    var stakes = new HashMap<Pubkey, Long>();
    stakes.put(key(99), 1L); // the others are unstaked and expire after 15 s
    cluster.stakes(Stakes.of(stakes));
    Member pausedMember = cluster.member(3);
    pausedMember.setPaused(true);
    assertTrue(cluster.runUntil(() -> !cluster.member(5).knows(3), 40_000) > 10_000);
    pausedMember.setPaused(false);
    assertTrue(cluster.runUntil(() -> cluster.convergedCount() == NODES, 30_000) >= 0);
  }

  @Test
  void aNodeRestartedAtAnotherAddressIsFoundThere() {
    cluster.remove(cluster.member(3));
    Endpoint newAddress = Endpoint.parse("10.7.7.7:9000");
    cluster.add(3, newAddress, (START_MS + 20_000) * 1000);
    assertTrue(
        cluster.runUntil(
                () ->
                    cluster.members().stream()
                        .filter(member -> member.number != 3)
                        .allMatch(member -> gossipOf(member, 3).equals(Optional.of(newAddress))),
                20_000)
            > 0);
    assertEquals(Optional.empty(), cluster.member(1).node.ownerOfTvu(address(3).withPort(8002)));
  }

  @Test
  void olderInstanceIsNotifiedOfDuplicate() {
    Member first = cluster.member(3);
    cluster.add(3, Endpoint.parse("10.7.7.7:9000"), (START_MS + 20_000) * 1000);
    String second = "duplicate " + (START_MS + 20_000) * 1000;
    assertTrue(cluster.runUntil(() -> first.events.contains(second), 120_000) > 0);
    assertTrue(first.count(GossipCount.DUPLICATE_INSTANCES) > 0);
    assertEquals(Optional.of(Endpoint.parse("10.7.7.7:9000")), gossipOf(cluster.member(1), 3));
  }

  /// The requests and pushes of a node whose clock is 20 s ahead fall outside the 15 s wallclock
  /// window, so peers reject them and keep the node's last valid contact info.
  @Test
  void skewedNodeIsNotServedButStaysKnown() {
    cluster.member(3).clockOffsetMs = 20_000;
    cluster.run(20_000);
    assertTrue(cluster.sum(GossipCount.CALLERS_REFUSED) > 10);
    assertEquals(NODES, cluster.convergedCount());
    assertFalse(
        cluster.members().stream()
            .flatMap(member -> member.node.contacts().stream())
            .map(KnownContact::info)
            .anyMatch(info -> info.owner().equals(key(3)) && info.wallclockMs() > cluster.nowMs()));
  }

  @Test
  void pullsOfANodeWhoseClockIsTwelveSecondsBehindAreServed() {
    cluster.member(3).clockOffsetMs = -12_000;
    cluster.run(40_000);
    assertEquals(0, cluster.sum(GossipCount.CALLERS_REFUSED));
  }

  @Test
  void rejectsOtherShredVersion() {
    Member otherClusterNode = cluster.add(50, address(50), START_MS * 1000, SHRED_VERSION + 1);
    cluster.run(15_000);
    assertEquals(
        0, cluster.members().stream().filter(m -> m != otherClusterNode && m.knows(50)).count());
    assertFalse(otherClusterNode.knows(1));
    assertTrue(cluster.member(0).count(GossipCount.CALLERS_REFUSED) > 0);
  }

  @Test
  void reassemblesDuplicateProof() {
    byte[] first = new byte[1203];
    // Offset 65 of a shred holds its slot number.
    first[65] = 77;
    byte[] second = first.clone();
    second[300] = 1;
    var proof = new DuplicateProof(key(2), 77, Octets.of(first), Octets.of(second));
    cluster.member(2).node.publish(proof, 510);
    cluster.run(2_000);
    for (Member member : cluster.members()) {
      assertEquals(List.of(proof), member.events, "node " + member.number);
    }
  }

  @Test
  void ignoresInvalidDuplicateProofs() {
    byte[] shred = new byte[1203];
    shred[65] = 77;
    var identicalShredsProof = new DuplicateProof(key(2), 77, Octets.of(shred), Octets.of(shred));
    cluster.member(2).node.publish(identicalShredsProof, 0);
    cluster
        .member(2)
        .node
        .publish(
            nowMs ->
                List.of(
                    new CrdsData.DuplicateShred(
                        9, key(2), nowMs, 77, 0, 0, 200, 3, Octets.of(shred, 0, 900))));
    cluster.run(2_000);
    assertEquals(List.of(), cluster.member(4).events);
  }

  private static Optional<Endpoint> gossipOf(Member member, int other) {
    return member.node.contact(key(other)).flatMap(info -> info.socket(SocketKey.GOSSIP));
  }

  @Test
  void storesADeprecatedValueWithoutRelayingIt() {
    CrdsData value = new CrdsData.LowestSlot(key(3), 1, cluster.nowMs());
    cluster.member(4).node.offer(List.of(org.vexor.gossip.crds.CrdsValue.sign(value, signer(3))));
    cluster.run(10_000);
    for (Member member : cluster.members()) {
      assertEquals(member.number == 4 ? List.of(value) : List.of(), member.events);
    }
  }

  @Test
  void rejectsReceivedValuesWithOwnIdentity() {
    Member node = cluster.member(4);
    CrdsData old = new CrdsData.LowestSlot(key(4), 1, cluster.nowMs());
    node.node.offer(List.of(org.vexor.gossip.crds.CrdsValue.sign(old, signer(4))));
    cluster.run(1_000);
    assertEquals(1, node.node.counters().get(InsertOutcome.OWN_LABEL));
  }
}
