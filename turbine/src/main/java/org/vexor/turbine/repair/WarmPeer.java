package org.vexor.turbine.repair;

import org.vexor.base.TokenBucket;

/// A repair peer in use: its round-trip time, loss and rate limit. Not thread-safe.
final class WarmPeer {
  /// Agave serves 12 MB/s and counts bytes tenfold while it is leader: 970 shreds a second.
  static final int REQUESTS_PER_SECOND = 900;

  private static final int BURST = 48;
  private static final long MS = 1_000_000;
  private static final long SECOND = 1_000 * MS;

  /// The idle time after which the ping handshake is renewed, well within the 1,280 s for which
  /// Agave remembers a pong.
  private static final long KEEPALIVE_NS = 300 * SECOND;

  private static final int MAX_TIMEOUTS = 8;
  private static final int UNRESPONSIVE_IN_FLIGHT = 4;

  /// Limits the requests in flight, so that a slow peer does not build a queue that outlasts the
  /// timeout.
  private static final int MAX_IN_FLIGHT = 96;

  private final RepairPeer contact;
  private final TokenBucket pacer;
  private long roundTripNs = 150 * MS;
  private double loss;
  private int inFlight;
  private int timeouts;
  private boolean isResponsive;
  private long lastResponseNs;
  private long lastHandshakeNs;
  private int unansweredHandshakes;

  WarmPeer(RepairPeer contact, long nowNs) {
    this.contact = contact;
    pacer = new TokenBucket(REQUESTS_PER_SECOND, BURST, nowNs);
    lastHandshakeNs = nowNs - SECOND;
    lastResponseNs = nowNs;
  }

  RepairPeer contact() {
    return contact;
  }

  boolean isResponsive() {
    return isResponsive;
  }

  boolean canSend(long nowNs) {
    return pacer.available(nowNs) >= 1
        && inFlight < (isResponsive ? MAX_IN_FLIGHT : UNRESPONSIVE_IN_FLIGHT);
  }

  /// Expected nanoseconds until a useful response; requests in flight count, to spread the load.
  double cost() {
    return roundTripNs + loss * SECOND + inFlight * (double) MS;
  }

  long timeoutNs() {
    return Math.clamp(2 * roundTripNs + 50 * MS, 100 * MS, SECOND);
  }

  /// Returns whether a request is due only to complete or renew the ping handshake, and records it
  /// as sent if so.
  boolean tryStartHandshake(long nowNs) {
    isResponsive &= nowNs - lastResponseNs < KEEPALIVE_NS;
    if (isResponsive || nowNs - lastHandshakeNs < SECOND) {
      return false;
    }
    lastHandshakeNs = nowNs;
    unansweredHandshakes++;
    return true;
  }

  boolean shouldBeReplaced() {
    return unansweredHandshakes >= 3 || loss > 0.5;
  }

  void sent(long nowNs) {
    pacer.take(1, nowNs);
    inFlight++;
  }

  /// Records that a request was answered or timed out.
  void settled() {
    inFlight--;
  }

  void responded(long sentNs, long nowNs) {
    roundTripNs += (nowNs - sentNs - roundTripNs) / (isResponsive ? 8 : 1);
    loss -= loss / 16;
    timeouts = 0;
    unansweredHandshakes = 0;
    isResponsive = true;
    lastResponseNs = nowNs;
  }

  void timedOut(long nowNs) {
    loss += (1 - loss) / 16;
    if (++timeouts >= MAX_TIMEOUTS && nowNs - lastResponseNs > SECOND) {
      isResponsive = false;
    }
  }

  /// Records that the receiver did not accept one of this peer's responses.
  void rejected() {
    loss += (1 - loss) / 2;
  }

  /// Decays the loss estimate, so that the peer is tried again. Called once a second.
  void decay() {
    loss *= 0.9;
  }
}
