package org.vexor.turbine.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.vexor.packet.Endpoint;
import org.vexor.solana.Pubkey;

final class WarmPeersTest {
  private static final long MS = 1_000_000;
  private final WarmPeers peers = new WarmPeers(new Random(1));

  /// The peers resemble mainnet's: 3,000 nodes, of which 680 have stake.
  private final List<RepairPeer> knownPeers =
      IntStream.range(0, 3_000)
          .mapToObj(
              i ->
                  new RepairPeer(
                      Pubkey.of(ByteBuffer.allocate(32).putInt(i).array()),
                      Endpoint.loopback(1 + i),
                      i < 680 ? 1L << 48 : 0))
          .toList();

  @Test
  void silentPeersAreReplacedByStakedOnesThatRespond() {
    for (long now = 0; now < 28_000 * MS; now += 1_000 * MS) {
      peers.refresh(knownPeers, now);
      for (WarmPeer peer : peers.all()) {
        if (peer.tryStartHandshake(now) && peer.contact().repair().port() % 3 != 0) {
          peer.onResponse(now, now + MS);
        }
      }
    }
    assertEquals(WarmPeers.POOL_SIZE, peers.all().size());
    assertTrue(peers.responsiveCount() >= WarmPeers.POOL_SIZE - 1);
    assertTrue(peers.all().stream().allMatch(peer -> peer.contact().stake() > 0));
  }

  @Test
  void theFastestPeerIsPreferredExceptForARetry() {
    peers.refresh(knownPeers.subList(0, 2), 0);
    WarmPeer fast = peers.all().getLast();
    fast.onResponse(0, 10 * MS);
    peers.all().getFirst().onResponse(0, 200 * MS);
    assertSame(fast, peers.select(null, false, 0));
    assertSame(peers.all().getFirst(), peers.select(fast, false, 0));
  }

  @Test
  void theLeaderGetsFewRequestsAlthoughItIsTheFastestPeer() {
    peers.refresh(knownPeers, 0);
    WarmPeer leader = peers.all().getLast();
    peers.all().forEach(peer -> peer.onResponse(0, peer == leader ? MS : 200 * MS));
    peers.setLeaders(Set.of(leader.contact().identity()));
    int sent = 0;
    for (long now = 0; now < 1_000 * MS; now += MS) {
      WarmPeer peer = Objects.requireNonNull(peers.select(null, false, now));
      peer.onRequestSent(now);
      peer.onRequestCompleted();
      sent += peer == leader ? 1 : 0;
    }
    assertEquals(20, sent);
  }

  @Test
  void leadersAreNotLimitedIfTheyAreMostOfTheResponsivePeers() {
    peers.refresh(knownPeers, 0);
    WarmPeer first = peers.all().get(0);
    WarmPeer second = peers.all().get(1);
    Set<Pubkey> leaders = Set.of(first.contact().identity(), second.contact().identity());
    peers.all().subList(0, 3).forEach(peer -> peer.onResponse(0, MS));
    first.onRequestSent(MS);
    peers.setLeaders(leaders);
    assertTrue(first.canSend(2 * MS));

    peers.all().get(3).onResponse(0, MS);
    peers.setLeaders(leaders);
    assertFalse(first.canSend(2 * MS));
  }

  @Test
  void aPeerIsSentNoMoreThanALeaderServes() {
    peers.refresh(knownPeers.subList(0, 1), 0);
    peers.all().getFirst().onResponse(0, MS);
    int sent = 0;
    for (long now = 0; now < 1_000 * MS; now += MS) {
      for (WarmPeer peer = peers.select(null, false, now);
          peer != null;
          peer = peers.select(null, false, now)) {
        peer.onRequestSent(now);
        peer.onRequestCompleted();
        sent++;
      }
    }
    assertTrue(sent >= WarmPeer.REQUESTS_PER_SECOND && sent < 970, sent + " requests");
  }
}
