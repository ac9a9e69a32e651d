package org.vexor.quic.path;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import org.vexor.base.BoundedMaps;

/// A bounded set of peer addresses in which each entry expires after a fixed retention time. When
/// the set is full, the oldest entry is evicted. [PathSelector] uses it to remember the peers for
/// which the direct route recently failed or was tried. Thread-safe.
final class ExpiringAddressSet {
  private final Duration retention;
  private final Map<InetSocketAddress, Long> addedNsByAddress;

  ExpiringAddressSet(Duration retention, int capacity) {
    this.retention = retention;
    this.addedNsByAddress = BoundedMaps.fifo(capacity);
  }

  /// Adds an address, or restarts its retention time if it is already present.
  synchronized void add(InetSocketAddress remote, long nowNs) {
    addedNsByAddress.remove(remote);
    addedNsByAddress.put(remote, nowNs);
  }

  synchronized void remove(InetSocketAddress remote) {
    addedNsByAddress.remove(remote);
  }

  synchronized boolean contains(InetSocketAddress remote, long nowNs) {
    Long addedNs = addedNsByAddress.get(remote);
    return addedNs != null && nowNs - addedNs < retention.toNanos();
  }
}
