package org.vexor.gossip.ping;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.vexor.gossip.TestIdentities.address;
import static org.vexor.gossip.TestIdentities.key;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.vexor.gossip.message.Pong;
import org.vexor.solana.Hash;
import org.vexor.solana.random.ChaCha;

final class PingCacheTest {
  private static final Peer PEER = new Peer(key(1), address(1));

  private final PingCache cache = new PingCache(100, ChaCha.chaCha20());

  @Test
  void onlyMatchingPongVerifiesPeer() {
    Hash token = cache.newPing(PEER, 0).orElseThrow();
    Hash pongHash = Pong.hashOf(token);
    assertFalse(cache.onPong(new Peer(key(2), address(1)), pongHash, 1), "another identity");
    assertFalse(cache.onPong(new Peer(key(1), address(2)), pongHash, 1), "another address");
    assertFalse(cache.onPong(PEER, token, 1), "not the hash");
    assertFalse(cache.isVerified(PEER, 1));
    assertTrue(cache.onPong(PEER, pongHash, 1));
    assertTrue(cache.isVerified(PEER, 1));
    assertFalse(cache.onPong(PEER, pongHash, 1), "once only");
  }

  @Test
  void renewsVerificationBeforeItExpires() {
    verify(PEER, 0);
    assertEquals(Optional.empty(), cache.newPing(PEER, PingCache.VALID_MS / 8));
    assertTrue(cache.newPing(PEER, PingCache.VALID_MS / 8 + 1).isPresent());
    assertEquals(Optional.empty(), cache.newPing(PEER, PingCache.VALID_MS / 8 + 20_000));
    assertTrue(cache.newPing(PEER, PingCache.VALID_MS / 8 + 20_001).isPresent());
    assertTrue(cache.isVerified(PEER, PingCache.VALID_MS));
    assertFalse(cache.isVerified(PEER, PingCache.VALID_MS + 1));
  }

  @Test
  void retriesUnansweredPingWithNewToken() {
    Hash first = cache.newPing(PEER, 0).orElseThrow();
    assertEquals(Optional.empty(), cache.newPing(PEER, 999));
    Hash second = cache.newPing(PEER, 2_000).orElseThrow();
    assertNotEquals(first, second);
    assertFalse(cache.onPong(PEER, Pong.hashOf(first), 2_001), "too late");
    assertTrue(cache.onPong(PEER, Pong.hashOf(second), 2_001));
  }

  @Test
  void forgedPeersDoNotDisplaceVerifiedOnes() {
    verify(PEER, 0);
    for (int i = 2; i < 10_000; i++) {
      assertTrue(cache.newPing(new Peer(key(i), address(i)), 1).isPresent());
    }
    assertEquals(100, cache.outstandingCount());
    assertEquals(1, cache.verifiedCount());
    assertTrue(cache.isVerified(PEER, 1));
  }

  private void verify(Peer peer, long nowMs) {
    Hash token = cache.newPing(peer, nowMs).orElseThrow();
    assertTrue(cache.onPong(peer, Pong.hashOf(token), nowMs));
  }
}
