package org.vexor.gossip.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.vexor.gossip.TestIdentities.SHRED_VERSION;
import static org.vexor.gossip.TestIdentities.address;
import static org.vexor.gossip.TestIdentities.key;
import static org.vexor.gossip.TestIdentities.signed;
import static org.vexor.gossip.TestIdentities.signedContact;
import static org.vexor.gossip.TestIdentities.signer;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.vexor.gossip.crds.ClientVersion;
import org.vexor.gossip.crds.ContactInfo;
import org.vexor.gossip.crds.CrdsValue;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.message.Datagrams;
import org.vexor.gossip.message.GossipMessage;
import org.vexor.gossip.message.Ping;
import org.vexor.gossip.message.Pong;
import org.vexor.gossip.node.UnverifiedContacts.Contact;
import org.vexor.gossip.table.Stakes;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PacketPort;

/// Which contact infos of unresponsive nodes are tracked, and for how long. Identity 2 is a
/// verified peer that relays them.
final class UnverifiedContactsTest {
  private static final Endpoint TVU = NodeFixture.ADDRESS.withPort(8002);
  private static final long HOUR_MS = 3_600_000;
  private static final int UNSTAKED = 7;
  private static final int STAKED = 8;

  private final NodeFixture fixture = new NodeFixture();
  private final PacketPort peer = openResponsive(2);

  private PacketPort openResponsive(int number) {
    return fixture.open(
        address(number),
        (port, bytes) -> {
          if (Datagrams.read(bytes) instanceof Ping ping) {
            fixture.send(port, Pong.forPing(signer(number), ping));
          }
        });
  }

  @BeforeEach
  void verifyThePeer() {
    fixture.node.unverifiedContacts().watch(TVU.withPort(9004));
    fixture.node.stakes(Stakes.of(Map.of(key(STAKED), 1L)));
    relay(signedContact(2, fixture.nowMs));
    assertEquals(List.of(), trackedAfter(1_000));
  }

  @AfterEach
  void close() {
    fixture.close();
  }

  private ContactInfo contact(int number, Endpoint tvu, long ageMs) {
    var sockets = Map.of(SocketKey.GOSSIP, address(number), SocketKey.TVU, tvu);
    return contact(number, SHRED_VERSION, sockets, ageMs);
  }

  private ContactInfo contact(
      int number, int shredVersion, Map<SocketKey, Endpoint> sockets, long ageMs) {
    return ContactInfo.of(
        key(number), fixture.nowMs - ageMs, 0, shredVersion, ClientVersion.VEXOR, sockets);
  }

  private void relay(CrdsValue value) {
    fixture.send(peer, new GossipMessage.PullResponse(key(2), List.of(value)));
    fixture.runUntilIdle();
  }

  private List<Contact> trackedAfter(long ms) {
    fixture.runUntilIdle();
    fixture.nowMs += ms;
    fixture.runUntilIdle();
    return fixture.node.unverifiedContacts().snapshot();
  }

  @Test
  void tracksAnUnstakedNodeFor15SecondsOutsideTheTable() {
    ContactInfo info = contact(UNSTAKED, TVU, 0);
    fixture.send(peer, new GossipMessage.Push(key(2), List.of(signed(UNSTAKED, info))));
    assertEquals(List.of(new Contact(info, true)), trackedAfter(15_000));
    assertEquals(Optional.empty(), fixture.node.contact(key(UNSTAKED)));
    assertEquals(List.of(), trackedAfter(1_000));
  }

  @Test
  void tracksAStoppedStakedNodeFor48Hours() {
    ContactInfo info = contact(STAKED, TVU, HOUR_MS);
    relay(signed(STAKED, info));
    relay(signed(UNSTAKED, contact(UNSTAKED, TVU, HOUR_MS)));
    assertEquals(List.of(new Contact(info, false)), trackedAfter(1_000));
    assertEquals(List.of(new Contact(info, false)), trackedAfter(46 * HOUR_MS));
    assertEquals(List.of(), trackedAfter(2 * HOUR_MS));
  }

  @Test
  void onlyANewerContactInfoKeepsANodeActive() {
    fixture.node.stakes(Stakes.NONE);
    CrdsValue first = signed(UNSTAKED, contact(UNSTAKED, TVU, 0));
    relay(first);
    assertEquals(1, trackedAfter(10_000).size());
    relay(first);
    assertEquals(List.of(), trackedAfter(10_000));
    relay(signed(UNSTAKED, contact(UNSTAKED, TVU, 0)));
    assertTrue(trackedAfter(10_000).getFirst().isActive());
  }

  @Test
  void forgetsANodeThatMovesOrAnswers() {
    CrdsValue old = signed(STAKED, contact(STAKED, TVU, 1));
    relay(old);
    relay(signed(STAKED, contact(STAKED, address(STAKED), 0)));
    relay(old);
    assertEquals(List.of(), trackedAfter(1_000));
    relay(signed(STAKED, contact(STAKED, TVU, 0)));
    assertFalse(trackedAfter(3_000).isEmpty());
    var _ = openResponsive(STAKED);
    relay(signed(STAKED, contact(STAKED, TVU, 0)));
    var _ = trackedAfter(3_000);
    assertEquals(List.of(), trackedAfter(1_000));
    assertTrue(fixture.node.contact(key(STAKED)).isPresent());
  }

  @Test
  void ignoresWhatValidatorsWouldNotHold() {
    var sockets = Map.of(SocketKey.GOSSIP, address(STAKED), SocketKey.TVU, TVU);
    relay(signed(STAKED, contact(STAKED, SHRED_VERSION + 1, sockets, 0)));
    relay(signed(STAKED, contact(STAKED, SHRED_VERSION, Map.of(SocketKey.TVU, TVU), 0)));
    assertEquals(List.of(), trackedAfter(1_000));

    List<CrdsValue> values = List.of(signed(STAKED, contact(STAKED, TVU, 0)));
    PacketPort unverifiedSender = fixture.open(address(3), (_, _) -> {});
    fixture.send(unverifiedSender, new GossipMessage.Push(key(2), values));
    fixture.node.offer(values);
    assertEquals(List.of(), trackedAfter(1_000));
  }

  @Test
  void isBounded() {
    for (int number = 100; number < 200; number++) {
      relay(signed(number, contact(number, TVU, 0)));
    }
    assertEquals(64, trackedAfter(1_000).size());
  }
}
