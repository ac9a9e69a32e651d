package org.vexor.netty;

import org.apiguardian.api.API;

/// The idle strategy of an event loop.
@API(status = API.Status.STABLE)
public enum IdleMode {
  /// Blocks until a datagram, task or timer is ready. The first datagram after a pause is delayed
  /// by the thread's wakeup, which takes some tens of microseconds.
  BLOCK,
  /// Like [#BLOCK], with the equivalent of a NIC's interrupt moderation: after an iteration that
  /// handled several datagrams but less than a full batch, the loop sleeps for the shortest time
  /// possible (about 50 µs), so that the next batch is larger. Sparse traffic is not delayed.
  MODERATE,
  /// Never sleeps. This gives the lowest latency, and occupies a CPU core.
  BUSY_POLL
}
