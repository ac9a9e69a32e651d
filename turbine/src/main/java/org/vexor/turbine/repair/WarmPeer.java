package org.vexor.turbine.repair;

import org.vexor.base.TokenBucket;

/// A repair peer with which the client keeps the ping handshake current, so that the peer serves
/// requests without delay. Tracks the peer's round-trip time, loss rate and request rate limit. Not
/// thread-safe.
final class WarmPeer {
  /// The request rate limit per peer: a tenth of the 12 MB/s that Agave serves.
  static final int REQUESTS_PER_SECOND = 900;

  private static final int BURST = 48;
  private static final long MILLISECOND_NS = 1_000_000;
  private static final long SECOND_NS = 1_000 * MILLISECOND_NS;

  /// The minimum interval between requests to a leader. Agave then counts each byte ten times,
  /// which leaves 970 shreds per second for the whole cluster.
  private static final long LEADER_INTERVAL_NS = 50 * MILLISECOND_NS;

  /// The idle time after which the ping handshake is renewed, well within the 1,280 s for which
  /// Agave remembers a pong.
  private static final long KEEPALIVE_NS = 300 * SECOND_NS;

  private static final int MAX_CONSECUTIVE_TIMEOUTS = 8;
  private static final int MAX_IN_FLIGHT_IF_UNRESPONSIVE = 4;

  /// Limits the requests in flight, so that a slow peer does not build a queue that outlasts the
  /// timeout.
  private static final int MAX_IN_FLIGHT = 96;

  private final RepairPeer contact;
  private final TokenBucket pacer;
  private long roundTripNs = 150 * MILLISECOND_NS;

  /// A moving average of the fraction of requests that fail, from 0 to 1.
  private double loss;

  private int inFlight;
  private int consecutiveTimeouts;
  private boolean isResponsive;
  private boolean isLeader;
  private long lastRequestNs;
  private long lastResponseNs;
  private long lastHandshakeNs;
  private int unansweredHandshakes;

  WarmPeer(RepairPeer contact, long nowNs) {
    this.contact = contact;
    pacer = new TokenBucket(REQUESTS_PER_SECOND, BURST, nowNs);
    lastHandshakeNs = nowNs - SECOND_NS;
    lastRequestNs = lastHandshakeNs;
    lastResponseNs = nowNs;
  }

  RepairPeer contact() {
    return contact;
  }

  boolean isResponsive() {
    return isResponsive;
  }

  void setLeader(boolean value) {
    isLeader = value;
  }

  boolean canSend(long nowNs) {
    return (!isLeader || nowNs - lastRequestNs >= LEADER_INTERVAL_NS)
        && pacer.available(nowNs) >= 1
        && inFlight < (isResponsive ? MAX_IN_FLIGHT : MAX_IN_FLIGHT_IF_UNRESPONSIVE);
  }

  /// Returns the expected time until a useful response, in nanoseconds. Each request in flight adds
  /// a millisecond, which spreads the load over the peers.
  double cost() {
    return roundTripNs + loss * SECOND_NS + inFlight * (double) MILLISECOND_NS;
  }

  long timeoutNs() {
    return Math.clamp(2 * roundTripNs + 50 * MILLISECOND_NS, 100 * MILLISECOND_NS, SECOND_NS);
  }

  /// Returns whether the caller should send a request just to start or renew the ping handshake. If
  /// so, records that request as sent.
  boolean tryStartHandshake(long nowNs) {
    isResponsive &= nowNs - lastResponseNs < KEEPALIVE_NS;
    if (isResponsive || nowNs - lastHandshakeNs < SECOND_NS) {
      return false;
    }
    lastHandshakeNs = nowNs;
    unansweredHandshakes++;
    return true;
  }

  boolean shouldBeReplaced() {
    return unansweredHandshakes >= 3 || loss > 0.5;
  }

  void onRequestSent(long nowNs) {
    pacer.take(1, nowNs);
    lastRequestNs = nowNs;
    inFlight++;
  }

  /// Records that a request is no longer in flight, because it was answered or timed out.
  void onRequestCompleted() {
    inFlight--;
  }

  void onResponse(long sentNs, long nowNs) {
    roundTripNs += (nowNs - sentNs - roundTripNs) / (isResponsive ? 8 : 1);
    loss -= loss / 16;
    consecutiveTimeouts = 0;
    unansweredHandshakes = 0;
    isResponsive = true;
    lastResponseNs = nowNs;
  }

  void onTimeout(long nowNs) {
    loss += (1 - loss) / 16;
    if (++consecutiveTimeouts >= MAX_CONSECUTIVE_TIMEOUTS && nowNs - lastResponseNs > SECOND_NS) {
      isResponsive = false;
    }
  }

  /// Records that the receiver did not accept one of this peer's responses.
  void onResponseRejected() {
    loss += (1 - loss) / 2;
  }

  /// Decays the loss estimate, so that the peer is tried again. Called once a second.
  void decay() {
    loss *= 0.9;
  }
}
