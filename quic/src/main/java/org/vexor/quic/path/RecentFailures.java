package org.vexor.quic.path;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import org.vexor.base.BoundedMaps;

/// A bounded set of peers with a recent direct attempt, whose entries expire. The oldest is evicted
/// first. Thread-safe.
final class RecentFailures {
  private final Duration remembered;
  private final Map<InetSocketAddress, Long> failedNs;

  RecentFailures(Duration remembered, int capacity) {
    this.remembered = remembered;
    this.failedNs = BoundedMaps.fifo(capacity);
  }

  synchronized void add(InetSocketAddress remote, long nowNs) {
    failedNs.remove(remote);
    failedNs.put(remote, nowNs);
  }

  synchronized void remove(InetSocketAddress remote) {
    failedNs.remove(remote);
  }

  synchronized boolean contains(InetSocketAddress remote, long nowNs) {
    Long since = failedNs.get(remote);
    return since != null && nowNs - since < remembered.toNanos();
  }
}
