package org.vexor.gossip.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.vexor.gossip.TestIdentities.SHRED_VERSION;
import static org.vexor.gossip.TestIdentities.START_MS;
import static org.vexor.gossip.TestIdentities.address;
import static org.vexor.gossip.TestIdentities.key;
import static org.vexor.gossip.TestIdentities.signedContact;
import static org.vexor.gossip.TestIdentities.signer;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.vexor.gossip.crds.CrdsData;
import org.vexor.gossip.crds.CrdsValue;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.filter.Bloom;
import org.vexor.gossip.filter.CrdsFilter;
import org.vexor.gossip.message.Datagrams;
import org.vexor.gossip.message.GossipMessage;
import org.vexor.gossip.message.Ping;
import org.vexor.gossip.message.Pong;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PacketPort;

/// Tests one node against abusive peers on an in-memory network.
final class AttackTest {
  /// The number of forged identities; 100,000 take a few seconds.
  private static final int FORGED_IDENTITY_COUNT = Integer.getInteger("vexor.gossip.forged", 5_000);

  private final NodeFixture fixture = new NodeFixture(4096);
  private final GossipNode node = fixture.node;
  private final List<GossipMessage> received = new ArrayList<>();
  private long receivedBytes;
  private boolean answersPings;
  private final PacketPort port = open(address(2));

  private PacketPort open(Endpoint endpoint) {
    return fixture.open(
        endpoint,
        (receivingPort, bytes) -> {
          receivedBytes += bytes.length;
          GossipMessage message = Datagrams.read(bytes);
          received.add(message);
          if (answersPings && message instanceof Ping ping) {
            for (int number : pongIdentities) {
              fixture.send(receivingPort, Pong.forPing(signer(number), ping));
            }
          }
        });
  }

  /// The numbers of the test identities that answer each ping while [#answersPings] is set.
  private List<Integer> pongIdentities = List.of(2);

  @AfterEach
  void close() {
    fixture.close();
  }

  @Test
  void anUnverifiedCallerGetsNothingButAPing() {
    fixture.send(port, pullRequest(2));
    fixture.runUntilIdle();
    assertEquals(1, received.size());
    assertTrue(received.getFirst() instanceof Ping);
    for (int i = 0; i < 100; i++) {
      fixture.send(port, pullRequest(2));
      fixture.runUntilIdle();
    }
    assertEquals(1, received.size(), "one ping a second at most");
    assertTrue(receivedBytes < fixture.sentBytes());
    assertEquals(101, node.counters().get(GossipCount.CALLERS_UNVERIFIED));
  }

  @Test
  void pullResponsesStayWithinBudget() {
    answersPings = true;
    fixture.send(port, pullRequest(2));
    fixture.runUntilIdle();
    fixture.runUntilIdle();
    received.clear();
    long before = receivedBytes;
    for (int i = 0; i < 1000; i++) {
      fixture.send(port, pullRequest(2));
      fixture.runUntilIdle();
    }
    assertTrue(received.stream().anyMatch(GossipMessage.PullResponse.class::isInstance));
    assertTrue(receivedBytes - before < 120_000, "two answers' worth: " + (receivedBytes - before));
    assertTrue(node.counters().get(GossipCount.PULL_BUDGET_EMPTY) > 0);
  }

  @Test
  void unresponsiveAddressGetsOnlyThreePings() {
    Endpoint victim = address(77);
    long[] bytesToVictim = new long[1];
    PacketPort victimPort =
        fixture.open(victim, (receivingPort, bytes) -> bytesToVictim[0] += bytes.length);
    fixture.send(port, new GossipMessage.Push(key(2), List.of(signedContact(77, fixture.nowMs))));
    for (int i = 0; i < 1500; i++) {
      fixture.runUntilIdle();
      fixture.nowMs += 20;
    }
    assertEquals(3 * Ping.MESSAGE_BYTES, bytesToVictim[0], "a ping and two retries");
    assertEquals(0, node.contacts().size());
    victimPort.close();
  }

  @Test
  void unverifiedIdentitiesAreNotStored() {
    for (int i = 100; i < 100 + FORGED_IDENTITY_COUNT; i++) {
      fixture.send(port, new GossipMessage.Push(key(i), List.of(signedContact(i, fixture.nowMs))));
      if (i % 200 == 0) {
        fixture.runUntilIdle();
        fixture.nowMs += 100; // 2000 per second, below the rate limit
      }
    }
    fixture.runUntilIdle();
    assertEquals(0, node.table().contactCount() - 1, "none of them answers at its address");
    assertTrue(node.counters().get(GossipCount.CONTACTS_UNVERIFIED) > 0.9 * FORGED_IDENTITY_COUNT);
  }

  /// Floods the node with identities that share one address and answer pings.
  @Test
  void verifiedIdentitiesAreCappedByOwnerLimit() {
    answersPings = true;
    for (int i = 100; i < 2_100; i++) {
      pongIdentities = List.of(i);
      CrdsValue contact =
          CrdsValue.sign(
              org.vexor.gossip.crds.ContactInfo.of(
                  key(i),
                  fixture.nowMs,
                  START_MS,
                  SHRED_VERSION,
                  org.vexor.gossip.crds.ClientVersion.VEXOR,
                  Map.of(SocketKey.GOSSIP, address(2))),
              signer(i));
      fixture.send(port, new GossipMessage.Push(key(i), List.of(contact)));
      fixture.runUntilIdle();
      fixture.runUntilIdle();
      fixture.nowMs += 2;
    }
    int owners = node.table().ownerCount();
    assertTrue(owners > 400 && owners <= 550, owners + " owners");
    assertTrue(node.contact(key(1)).isPresent());
    assertTrue(node.contact(key(100)).isPresent(), "who came first stays");
  }

  @Test
  void badSignaturesUseUpTheBudgetOfTheirSender() {
    for (int i = 0; i < 200; i++) {
      var data = new CrdsData.LowestSlot(key(3), i, fixture.nowMs);
      byte[] bytes =
          Datagrams.write(new GossipMessage.Push(key(2), List.of(CrdsValue.sign(data, signer(3)))));
      // Corrupt the value's signature.
      bytes[60] ^= 1;
      fixture.sendBytes(port, bytes);
      fixture.runUntilIdle();
    }
    assertTrue(node.counters().get(GossipCount.BAD_SIGNATURES) < 100);
    assertTrue(node.counters().get(GossipCount.OVER_BUDGET) > 100);
    PacketPort honest = open(address(3));
    long before = node.counters().get(GossipCount.OVER_BUDGET);
    fixture.send(honest, pullRequest(3));
    fixture.runUntilIdle();
    assertEquals(before, node.counters().get(GossipCount.OVER_BUDGET), "others are not touched");
  }

  @Test
  void manySendersOfBadSignaturesShareOneBudget() {
    List<PacketPort> flooders = IntStream.range(10, 60).mapToObj(i -> open(address(i))).toList();
    for (int i = 0; i < 1000; i++) {
      var data = new CrdsData.LowestSlot(key(3), i, fixture.nowMs);
      byte[] bytes =
          Datagrams.write(new GossipMessage.Push(key(2), List.of(CrdsValue.sign(data, signer(3)))));
      bytes[60] ^= 1;
      fixture.sendBytes(flooders.get(i % flooders.size()), bytes);
      fixture.runUntilIdle();
    }
    long droppedCount = node.counters().get(GossipCount.OVER_BUDGET);
    assertTrue(droppedCount > 600, droppedCount + " shed");
    fixture.send(open(address(3)), pullRequest(3));
    fixture.runUntilIdle();
    assertEquals(
        droppedCount, node.counters().get(GossipCount.OVER_BUDGET), "a new peer is admitted");
  }

  @Test
  void verifierOverflowIsDroppedAndCounted() {
    for (int i = 0; i < 2560; i++) { // Sends ten times the queue capacity before the verifier runs.
      var data = new CrdsData.LowestSlot(key(3), i, fixture.nowMs);
      fixture.send(port, new GossipMessage.Push(key(2), List.of(CrdsValue.sign(data, signer(3)))));
    }
    fixture.peerEngine.doWork();
    for (int i = 0; i < 20; i++) {
      node.doWork();
    }
    assertEquals(256, fixture.queue.waiting());
    assertEquals(2560 - 256, node.counters().get(GossipCount.VERIFIER_FULL));
    fixture.runUntilIdle();
    assertEquals(0, fixture.queue.waiting());
  }

  @Test
  void malformedPacketsAreCountedByReason() {
    fixture.sendBytes(port, new byte[] {9, 0, 0, 0});
    fixture.sendBytes(port, new byte[] {1});
    fixture.send(port, Ping.sign(signer(1), org.vexor.solana.Hash.ZERO));
    fixture.runUntilIdle();
    assertEquals(2, node.counters().get(GossipCount.UNREADABLE));
    assertEquals(
        1L,
        node.counters().all().get("unreadable_unknown_message"),
        node.counters().all()::toString);
    assertEquals(1, node.counters().get(GossipCount.FROM_SELF));
    assertFalse(node.counters().all().containsKey("pings"));
    assertEquals(0L, node.counters().snapshot().get("pings"));
  }

  private GossipMessage pullRequest(int number) {
    CrdsFilter emptyFilter = new CrdsFilter(Bloom.of(64, 1), -1L >>> 6, 6);
    return new GossipMessage.PullRequest(
        CrdsFilter.of(emptyFilter.bloom(), ownPartition(), 6),
        signedContact(number, fixture.nowMs));
  }

  /// Returns the partition that holds the node's own contact info.
  private int ownPartition() {
    long[] prefix = new long[1];
    node.table().entries().forEach(entry -> prefix[0] = entry.hashPrefix());
    return (int) (prefix[0] >>> 58);
  }
}
