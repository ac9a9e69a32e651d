package org.vexor.runtime.route;

import java.util.concurrent.TimeUnit;

/// Decides whether a port's datagrams go directly or through the tunnel, from whether the peers
/// that were contacted directly respond. Confined to the port's thread; does not allocate.
///
/// An unsolicited datagram looks like a response, so a firewall that blocks only outgoing traffic
/// can be mistaken for an open path. Each such mistake doubles the time that the port stays in the
/// tunnel.
final class TunnelFallback {
  /// The direct path counts as blocked after this long, and at least `MIN_UNANSWERED` datagrams,
  /// without a response.
  private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(3);

  private static final int MIN_UNANSWERED = 5;

  /// How often the direct path is probed while the tunnel is in use.
  private static final long PROBE_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

  /// If the direct path fails again within this time after a return to it, the recovery was false
  /// and the hold time doubles.
  private static final long STABLE_NS = TimeUnit.MINUTES.toNanos(1);

  private static final long MIN_HOLD_NS = TimeUnit.SECONDS.toNanos(10);
  private static final long MAX_HOLD_NS = TimeUnit.MINUTES.toNanos(5);

  /// How many recent destinations are remembered; a power of two.
  private static final int RECENT_PEERS = 256;

  private static final long HASH_MULTIPLIER = 0x9e3779b97f4a7c15L;

  private final boolean tunnelOnly;
  private final long[] recentPeers = new long[RECENT_PEERS];
  private int nextPeer;
  private int unanswered;
  private long unansweredSinceNs;
  private boolean usesTunnel;
  private boolean hasDirectResponse;
  private long probedNs;
  private boolean hasReturnedToDirect;
  private long returnedNs;
  private long holdNs;
  private long heldUntilNs;

  /// The result of [#evaluate].
  enum Change {
    NONE,
    TO_TUNNEL,
    TO_DIRECT,
    PROXY_LOST
  }

  /// @param tunnelOnly whether the direct path must never be used
  TunnelFallback(boolean tunnelOnly) {
    this.tunnelOnly = tunnelOnly;
    this.usesTunnel = tunnelOnly;
  }

  boolean isTunnel() {
    return usesTunnel;
  }

  /// Whether to also send a tunnelled datagram directly, as a probe.
  boolean takeProbe(long nowNs) {
    boolean due = !tunnelOnly && usesTunnel && nowNs - probedNs >= PROBE_INTERVAL_NS;
    if (due) {
      probedNs = nowNs;
    }
    return due;
  }

  /// Records a datagram that was sent directly.
  void sent(long high, long low, int port, long nowNs) {
    recentPeers[nextPeer] = key(high, low, port);
    nextPeer = (nextPeer + 1) & (RECENT_PEERS - 1);
    if (unanswered == 0) {
      unansweredSinceNs = nowNs;
    }
    unanswered++;
  }

  /// Records a datagram that was received directly.
  void received(long high, long low, int port) {
    if (unanswered == 0) {
      return;
    }
    long key = key(high, low, port);
    for (long each : recentPeers) {
      if (each == key) {
        unanswered = 0;
        hasDirectResponse = true;
        return;
      }
    }
  }

  /// Switches the path if necessary, and returns the change.
  ///
  /// @param isTunnelUsable whether the tunnel is available
  Change evaluate(long nowNs, boolean isTunnelUsable) {
    if (tunnelOnly) {
      return Change.NONE;
    }
    boolean hasRecovered = hasDirectResponse && (holdNs == 0 || nowNs - heldUntilNs >= 0);
    hasDirectResponse = false;
    if (usesTunnel && (hasRecovered || !isTunnelUsable)) {
      usesTunnel = false;
      unanswered = 0;
      hasReturnedToDirect = hasRecovered;
      returnedNs = nowNs;
      return hasRecovered ? Change.TO_DIRECT : Change.PROXY_LOST;
    }
    boolean isBlocked = unanswered >= MIN_UNANSWERED && nowNs - unansweredSinceNs >= SILENCE_NS;
    if (!usesTunnel && isTunnelUsable && isBlocked) {
      usesTunnel = true;
      probedNs = nowNs;
      updateHoldTime(nowNs);
      return Change.TO_TUNNEL;
    }
    return Change.NONE;
  }

  private void updateHoldTime(long nowNs) {
    boolean wasFalseRecovery = hasReturnedToDirect && nowNs - returnedNs < STABLE_NS;
    holdNs = wasFalseRecovery ? Math.clamp(2 * holdNs, MIN_HOLD_NS, MAX_HOLD_NS) : 0;
    heldUntilNs = nowNs + holdNs;
  }

  private static long key(long high, long low, int port) {
    return (high * HASH_MULTIPLIER ^ low) * HASH_MULTIPLIER ^ port;
  }
}
