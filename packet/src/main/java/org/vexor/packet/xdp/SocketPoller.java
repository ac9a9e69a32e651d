package org.vexor.packet.xdp;

import org.vexor.packet.socket.SocketEngine;

/// Polls the kernel sockets of an [XdpEngine]. While AF_XDP is active, idle ones are polled at a
/// limited rate. Not thread-safe.
final class SocketPoller {
  /// The initial interval between polls of idle sockets. Polling at this rate takes about 1% of the
  /// thread's time. The interval doubles after each empty poll.
  private static final long MIN_INTERVAL_NS = 50_000;

  private static final long MAX_INTERVAL_NS = 500_000;

  /// After socket traffic, every call polls for this long, because the peer may be in a
  /// request-response exchange.
  private static final long ACTIVE_NS = 1_000_000;

  private final SocketEngine sockets;
  private long lastPollNs = System.nanoTime() - MIN_INTERVAL_NS;
  private long intervalNs = MIN_INTERVAL_NS;
  private long lastWorkNs = System.nanoTime() - ACTIVE_NS;
  private boolean hasWaited;

  /// Set by a poll that finds no datagram; the engine clears it.
  boolean wasDrained;

  SocketPoller(SocketEngine sockets) {
    this.sockets = sockets;
  }

  /// Returns the amount of work done.
  int poll(boolean isXdpActive) {
    long now = System.nanoTime();
    if (isXdpActive
        && !hasWaited
        && now - lastPollNs < intervalNs
        && now - lastWorkNs >= ACTIVE_NS) {
      return 0;
    }
    lastPollNs = now;
    hasWaited = false;
    int work = sockets.doWork();
    if (work > 0) {
      lastWorkNs = now;
      intervalNs = MIN_INTERVAL_NS;
    } else {
      wasDrained = true;
      intervalNs = Math.min(2 * intervalNs, MAX_INTERVAL_NS);
    }
    return work;
  }

  /// Waits for the sockets, after which the next call of [#poll] reads them.
  void await(long timeoutNs) {
    hasWaited = true;
    sockets.await(timeoutNs);
  }
}
