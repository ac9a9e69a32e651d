package org.vexor.quic.path;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import org.vexor.base.BoundedMaps;

/// A bounded set of peers to which a direct connection recently failed or was attempted, depending
/// on the instance. Entries expire, and the oldest is evicted first. Thread-safe.
final class RecentFailures {
  private final Duration retention;
  private final Map<InetSocketAddress, Long> failedNs;

  RecentFailures(Duration retention, int capacity) {
    this.retention = retention;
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
    return since != null && nowNs - since < retention.toNanos();
  }
}
