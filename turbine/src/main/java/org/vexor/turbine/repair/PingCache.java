package org.vexor.turbine.repair;

import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.vexor.base.BoundedMaps;
import org.vexor.base.Digests;
import org.vexor.packet.Endpoint;
import org.vexor.solana.Pubkey;

/// Tracks which senders of repair requests have proved that they own their address, by answering a
/// ping with a pong. Not thread-safe.
///
/// A ping token is a keyed hash of the requester and the time, so no state is kept for requesters
/// that never respond.
final class PingCache {
  private static final int CAPACITY = 65_536;
  private static final long PONG_TTL_NS = TimeUnit.SECONDS.toNanos(1280);

  /// Once a requester's last pong is this old, its requests trigger a new ping.
  private static final long PONG_RENEWAL_AGE_NS = PONG_TTL_NS / 2;

  /// Time is divided into periods of this length. A token is valid in the period of its creation
  /// and in the next one.
  private static final long TOKEN_PERIOD_NS = TimeUnit.SECONDS.toNanos(10);

  private static final int SECRET_BYTES = 32;

  /// The sender of a request: a node identity together with its source address.
  record Requester(Pubkey identity, Endpoint address) {}

  private final byte[] secret = new byte[SECRET_BYTES];
  private final Map<Requester, Long> pongNs = BoundedMaps.fifo(CAPACITY);

  PingCache() {
    new SecureRandom().nextBytes(secret);
  }

  /// Returns whether the requester's last pong is still valid, so that its requests may be served.
  boolean isVerified(Requester requester, long nowNs) {
    return hasPongWithin(requester, nowNs, PONG_TTL_NS);
  }

  /// Returns whether the requester's last pong is so recent that no new ping is due.
  boolean isFresh(Requester requester, long nowNs) {
    return hasPongWithin(requester, nowNs, PONG_RENEWAL_AGE_NS);
  }

  private boolean hasPongWithin(Requester requester, long nowNs, long ageNs) {
    Long lastPongNs = pongNs.get(requester);
    return lastPongNs != null && nowNs - lastPongNs < ageNs;
  }

  /// Returns the 32-byte token for a ping sent now.
  byte[] token(Requester requester, long nowNs) {
    return tokenOf(requester, Math.floorDiv(nowNs, TOKEN_PERIOD_NS));
  }

  private byte[] tokenOf(Requester requester, long period) {
    ByteBuffer in = ByteBuffer.allocate(SECRET_BYTES + Pubkey.LENGTH + 3 * Long.BYTES + 4);
    in.put(secret).put(requester.identity().bytes()).putLong(period);
    Endpoint address = requester.address();
    in.putLong(address.high()).putLong(address.low()).putInt(address.port());
    return Digests.sha256().digest(in.array());
  }

  /// Returns whether the hash in a pong answers a recent ping. This is much cheaper than verifying
  /// the pong's signature, so do it first.
  boolean expects(Requester requester, byte[] hash, long nowNs) {
    long period = Math.floorDiv(nowNs, TOKEN_PERIOD_NS);
    return Arrays.equals(hash, RepairPackets.pongHash(tokenOf(requester, period), 0))
        || Arrays.equals(hash, RepairPackets.pongHash(tokenOf(requester, period - 1), 0));
  }

  /// Records a pong that passed [#expects] and has a valid signature.
  void recordPong(Requester requester, long nowNs) {
    pongNs.remove(requester); // so that put() moves it to the end of the eviction order
    pongNs.put(requester, nowNs);
  }
}
