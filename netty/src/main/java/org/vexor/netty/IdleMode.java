package org.vexor.netty;

/// The idle strategy of an event loop.
public enum IdleMode {
  /// Blocks until a datagram, task or timer is ready. The first datagram after a pause pays for a
  /// thread wakeup, some tens of microseconds.
  BLOCK,
  /// Like [#BLOCK], with interrupt moderation: after an iteration that handled a partial batch, the
  /// loop sleeps for the shortest time possible (about 50 µs), so that the next batch is larger.
  /// Sparse traffic is not delayed.
  MODERATE,
  /// Spins on a core, for the lowest latency.
  BUSY_POLL
}
