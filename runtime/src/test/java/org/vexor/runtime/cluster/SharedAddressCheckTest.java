package org.vexor.runtime.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.vexor.gossip.crds.ClientVersion;
import org.vexor.gossip.crds.ContactInfo;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.node.KnownContact;
import org.vexor.gossip.node.UnverifiedContacts;
import org.vexor.packet.Endpoint;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Keypair;

final class SharedAddressCheckTest {
  private static final long START_MS = 1_000_000;

  private long startMs = START_MS;
  private final SharedAddressCheck check =
      new SharedAddressCheck(Pubkey.ZERO, () -> startMs, _ -> false);
  private final List<KnownContact> contacts = new ArrayList<>();
  private List<UnverifiedContacts.Contact> unverified = List.of();
  private Endpoint ownTvu = Endpoint.parse("203.0.113.1:9004");
  private long nowNs;

  private Pubkey addPeer(String tvu, long wallclockMs) {
    Pubkey identity = Keypair.generate().publicKey();
    Endpoint address = Endpoint.parse(tvu);
    var sockets = Map.of(SocketKey.TVU, address, SocketKey.GOSSIP, address.withPort(8001));
    contacts.add(
        new KnownContact(
            ContactInfo.of(identity, wallclockMs, 0, 1, ClientVersion.VEXOR, sockets), 0, 0));
    return identity;
  }

  private Pubkey setUnverified(String tvu, long wallclockMs, boolean isActive) {
    Pubkey identity = addPeer(tvu, wallclockMs);
    unverified = List.of(new UnverifiedContacts.Contact(contacts.removeLast().info(), isActive));
    return identity;
  }

  private boolean mayAdvertiseAfter(int seconds) {
    boolean mayAdvertise = false;
    for (int i = 0; i < seconds; i++) {
      nowNs += 1_000_000_000L;
      mayAdvertise = check.update(ownTvu, contacts, unverified, nowNs);
    }
    return mayAdvertise;
  }

  @Test
  void advertisesOnlyOnceThePeerTableHasSettled() {
    assertFalse(mayAdvertiseAfter(100));
    for (int i = 2; i < 12; i++) {
      addPeer("203.0.113." + i + ":9004", START_MS);
      assertFalse(mayAdvertiseAfter(2));
    }
    assertTrue(mayAdvertiseAfter(4));
  }

  @Test
  void neverAdvertisesBesideANeighbor() {
    addPeer("203.0.113.2:9004", START_MS);
    Pubkey neighbor = addPeer("203.0.113.1:8002", START_MS - 5_000);
    for (int i = 0; i < 100; i++) {
      assertFalse(mayAdvertiseAfter(1));
    }
    assertEquals(neighbor, check.neighbor().orElseThrow().identity());
  }

  @Test
  void yieldsToALaterNeighborUntilItLeaves() {
    addPeer("203.0.113.2:9004", START_MS);
    assertTrue(mayAdvertiseAfter(10));
    addPeer("203.0.113.1:9004", START_MS + 60_000);
    assertFalse(mayAdvertiseAfter(1));
    contacts.removeLast();
    assertFalse(mayAdvertiseAfter(5));
    assertTrue(mayAdvertiseAfter(40));
  }

  @Test
  void anEntryFromBeforeARestartIsNotANeighbor() {
    addPeer("203.0.113.2:9004", START_MS);
    addPeer("203.0.113.1:9004", START_MS - 1);
    assertTrue(mayAdvertiseAfter(10));
    assertEquals(Optional.empty(), check.neighbor());
  }

  @Test
  void yieldsToAnUnverifiedNeighborUntilItStops() {
    addPeer("203.0.113.2:9004", START_MS);
    assertTrue(mayAdvertiseAfter(10));
    Pubkey neighbor = setUnverified("203.0.113.1:8002", START_MS + 1, true);
    assertFalse(mayAdvertiseAfter(1));
    assertEquals(neighbor, check.neighbor().orElseThrow().identity());
    setUnverified("203.0.113.1:8002", START_MS + 1, false);
    assertFalse(mayAdvertiseAfter(5));
    assertTrue(mayAdvertiseAfter(40));
    assertTrue(check.neighbor().orElseThrow().isStopped());
  }

  @Test
  void waitsSilentlyForAnUnverifiedEntryFromBeforeItsStartToExpire() {
    addPeer("203.0.113.2:9004", START_MS);
    setUnverified("203.0.113.1:8002", START_MS - 1, true);
    assertFalse(mayAdvertiseAfter(15));
    assertEquals(Optional.empty(), check.neighbor());
    unverified = List.of();
    assertTrue(mayAdvertiseAfter(1));
  }

  @Test
  void anUnverifiedEntryFromBeforeItsStartSuspendsAFastRestart() {
    var restarted = new SharedAddressCheck(Pubkey.ZERO, () -> startMs, _ -> true);
    addPeer("203.0.113.2:9004", START_MS);
    assertTrue(restarted.update(ownTvu, contacts, unverified, 0));
    setUnverified("203.0.113.1:8002", START_MS - 1, true);
    assertFalse(restarted.update(ownTvu, contacts, unverified, 1));
  }

  @Test
  void followsACorrectionOfTheStartTime() {
    startMs = START_MS - 60_000;
    addPeer("203.0.113.2:9004", START_MS);
    addPeer("203.0.113.1:9004", START_MS - 1);
    assertFalse(mayAdvertiseAfter(10));
    startMs = START_MS;
    assertTrue(mayAdvertiseAfter(40));
  }

  @Test
  void clustersOnOneHostOrInAPrivateNetworkAreExempt() {
    addPeer("203.0.113.1:8002", START_MS + 1);
    assertTrue(mayAdvertiseAfter(10));
    ownTvu = Endpoint.parse("10.0.0.1:9004");
    addPeer("10.0.0.1:8002", START_MS + 1);
    assertTrue(mayAdvertiseAfter(1));
  }
}
