package org.vexor.quic.admission;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.vexor.base.FixedWindow;

/// Enforces the rate limits for new handshakes. The total limit is counted in fixed windows of one
/// second, and the per-address limit in fixed windows of one minute. Guarded by the lock of the
/// owning [AdmissionControl].
final class ArrivalRates {
  private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);
  private static final long MINUTE_NS = TimeUnit.MINUTES.toNanos(1);

  /// The maximum number of tracked addresses. When the table is full, a new address is refused
  /// unless the window of another address has expired.
  private static final int MAX_ADDRESSES = 65_536;

  private final ConnectionLimits limits;
  private final LongSupplier clockNs;
  private final Map<ClientNetwork, FixedWindow> windowsByAddress = new HashMap<>();
  private final FixedWindow totalWindow;

  /// Limits [#evictExpired] to one scan of the address table per second, so that a flood cannot
  /// cause a scan for every packet.
  private final FixedWindow scans;

  ArrivalRates(ConnectionLimits limits, LongSupplier clockNs) {
    this.limits = limits;
    this.clockNs = clockNs;
    this.totalWindow = new FixedWindow(SECOND_NS, clockNs.getAsLong());
    this.scans = new FixedWindow(SECOND_NS, clockNs.getAsLong());
  }

  /// Returns whether another handshake from `client` is within the rate limits. Also returns false
  /// if the client is not tracked yet and the address table is full.
  boolean allows(ClientNetwork client) {
    long nowNs = clockNs.getAsLong();
    if (totalWindow.used(nowNs) >= limits.newPerSecond()) {
      return false;
    }
    if (!hasPerAddressLimit()) {
      return true;
    }
    FixedWindow window = windowsByAddress.get(client);
    return window == null
        ? windowsByAddress.size() < MAX_ADDRESSES || evictExpired(nowNs)
        : window.used(nowNs) < limits.newPerMinutePerAddress();
  }

  /// Counts a handshake.
  void add(ClientNetwork client) {
    long nowNs = clockNs.getAsLong();
    totalWindow.tryAdd(1, Long.MAX_VALUE, nowNs);
    if (hasPerAddressLimit()) {
      FixedWindow window =
          windowsByAddress.computeIfAbsent(client, _ -> new FixedWindow(MINUTE_NS, nowNs));
      window.tryAdd(1, Long.MAX_VALUE, nowNs);
    }
  }

  private boolean hasPerAddressLimit() {
    return limits.newPerMinutePerAddress() < Integer.MAX_VALUE;
  }

  /// Removes the addresses whose window has expired, and returns whether any were removed. Does
  /// nothing if the table was already scanned in the current one-second window.
  private boolean evictExpired(long nowNs) {
    return scans.tryAdd(1, 1, nowNs)
        && windowsByAddress.values().removeIf(window -> window.remainingNs(nowNs) == 0);
  }
}
