package org.vexor.turbine.repair;

import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.vexor.base.BoundedMaps;
import org.vexor.packet.Endpoint;
import org.vexor.solana.Pubkey;

/// Tracks which requesters have proved their address by answering a ping. Not thread-safe.
///
/// A ping token is a keyed hash of the requester and the time, so no state is kept for requesters
/// that never respond.
final class Askers {
  private static final int MOST = 65_536;
  private static final long VALID_NS = TimeUnit.SECONDS.toNanos(1280);

  /// From this age on, responses are accompanied by a new ping.
  private static final long RENEW_NS = VALID_NS / 2;

  /// A token is valid in the period of its creation and in the next.
  private static final long PERIOD_NS = TimeUnit.SECONDS.toNanos(10);

  private static final int SECRET_BYTES = 32;

  /// An identity at an address.
  record Asker(Pubkey identity, Endpoint address) {}

  private final byte[] secret = new byte[SECRET_BYTES];
  private final Map<Asker, Long> answeredNs = BoundedMaps.fifo(MOST);

  Askers() {
    new SecureRandom().nextBytes(secret);
  }

  boolean isKnown(Asker asker, long nowNs) {
    return isYounger(asker, nowNs, VALID_NS);
  }

  boolean isFresh(Asker asker, long nowNs) {
    return isYounger(asker, nowNs, RENEW_NS);
  }

  private boolean isYounger(Asker asker, long nowNs, long ageNs) {
    Long since = answeredNs.get(asker);
    return since != null && nowNs - since < ageNs;
  }

  /// The 32-byte token for a ping sent now.
  byte[] token(Asker asker, long nowNs) {
    return tokenOf(asker, Math.floorDiv(nowNs, PERIOD_NS));
  }

  private byte[] tokenOf(Asker asker, long period) {
    ByteBuffer in = ByteBuffer.allocate(SECRET_BYTES + Pubkey.LENGTH + 3 * Long.BYTES + 4);
    in.put(secret).put(asker.identity().bytes()).putLong(period);
    Endpoint address = asker.address();
    in.putLong(address.high()).putLong(address.low()).putInt(address.port());
    return RepairPackets.sha256().digest(in.array());
  }

  /// Whether a pong's hash answers a recent ping. Much cheaper than checking its signature.
  boolean expects(Asker asker, byte[] hash, long nowNs) {
    long period = Math.floorDiv(nowNs, PERIOD_NS);
    return Arrays.equals(hash, RepairPackets.pongHash(tokenOf(asker, period), 0))
        || Arrays.equals(hash, RepairPackets.pongHash(tokenOf(asker, period - 1), 0));
  }

  /// Records an expected pong with a valid signature.
  void answered(Asker asker, long nowNs) {
    answeredNs.remove(asker); // reinserted, so that it is evicted last
    answeredNs.put(asker, nowNs);
  }
}
