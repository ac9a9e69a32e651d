package org.vexor.turbine.repair;

import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.vexor.base.BoundedMaps;
import org.vexor.packet.Endpoint;
import org.vexor.solana.Pubkey;

/// Who of those that ask is where he says. One owner.
///
/// The token of a ping is a keyed hash of whom it goes to and when, so that nothing is remembered
/// of those who never answer.
final class Askers {
  private static final int MOST = 65_536;
  private static final long VALID_NS = TimeUnit.SECONDS.toNanos(1280);

  /// From this age on a new ping goes along with the answers.
  private static final long RENEW_NS = VALID_NS / 2;

  /// A token is good for the period it was made in and the next.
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

  /// The 32 bytes to send him now.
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
    answeredNs.remove(asker); // so that it becomes the youngest
    answeredNs.put(asker, nowNs);
  }
}
