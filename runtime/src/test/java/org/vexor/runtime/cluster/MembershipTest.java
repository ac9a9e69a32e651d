package org.vexor.runtime.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.NodeLog;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Keypair;
import org.vexor.testkit.Await;

final class MembershipTest {
  private static final Endpoint ANY_PORT = Endpoint.loopback(0);
  private static final Endpoint TVU = Endpoint.loopback(9004);

  private final List<Membership> members = new ArrayList<>();
  private final StringWriter log = new StringWriter();
  private final CountDownLatch ousted = new CountDownLatch(1);

  @AfterEach
  void close() {
    members.forEach(Membership::close);
  }

  private Membership join(Keypair identity, List<Endpoint> entrypoints, Map<Pubkey, Long> stakes) {
    Membership member =
        Membership.join(
            new JoinPlan(identity, 77, ANY_PORT, ANY_PORT, entrypoints, Optional.empty()),
            Map.of(SocketKey.TVU, TVU),
            () -> stakes,
            NodeLog.to(new PrintWriter(log, true)),
            ousted::countDown,
            vote -> {});
    members.add(member);
    return member;
  }

  @Test
  void peersLearnEachOthersSocketsAndStakes() {
    Keypair first = Keypair.generate();
    Membership entrypoint = join(first, List.of(), Map.of());
    Membership member =
        join(
            Keypair.generate(),
            List.of(entrypoint.node().port().localEndpoint()),
            Map.of(first.publicKey(), 5L));
    Await.until(
        () -> {
          member.tick(System.nanoTime());
          return !entrypoint.node().contacts().isEmpty()
              && member.node().contacts().stream().anyMatch(peer -> peer.stakeLamports() == 5);
        });
    assertEquals(
        Optional.of(TVU), entrypoint.node().contacts().getFirst().info().socket(SocketKey.TVU));
    member.tick(System.nanoTime());
    assertTrue(log.toString().contains("gossip: 1 peers"), log.toString());
    ComponentStatus row = new GossipRow(member).status().getFirst();
    assertEquals(ComponentStatus.State.READY, row.state());
    assertEquals(1L, row.metrics().get("staked_peers"));
  }

  @Test
  void exitsWhenANewerInstanceUsesItsIdentity() throws InterruptedException {
    Keypair identity = Keypair.generate();
    Membership entrypoint = join(Keypair.generate(), List.of(), Map.of());
    List<Endpoint> entrypoints = List.of(entrypoint.node().port().localEndpoint());
    Membership old = join(identity, entrypoints, Map.of());
    Await.until(() -> !entrypoint.node().contacts().isEmpty());
    join(identity, entrypoints, Map.of());
    assertTrue(ousted.await(60, TimeUnit.SECONDS), log.toString());
    assertTrue(old.mustExit());
    assertTrue(log.toString().contains("duplicate instance"), log.toString());
  }
}
