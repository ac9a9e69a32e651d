package org.vexor.gateway.tunnel;

import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import org.vexor.masque.uri.UdpTarget;

/// Decides when to report a tunnel's maximum datagram size and its oversized datagrams. Not
/// thread-safe.
final class DatagramSizes {
  /// The minimum interval between warnings about oversized datagrams.
  private static final long WARNING_INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);

  /// WireGuard's overhead per packet.
  private static final int WIREGUARD_BYTES = 32;

  private int lastSample;
  private int reported;
  private boolean hasWarned;
  private long lastWarningNs;

  /// Samples the maximum size, which grows during path MTU discovery.
  ///
  /// @param largestBytes 0 without a connection
  /// @return a new size, once two samples in a row agree
  OptionalInt sample(int largestBytes) {
    boolean isNew = largestBytes == lastSample && largestBytes > 0 && largestBytes != reported;
    lastSample = largestBytes;
    if (!isNew) {
      return OptionalInt.empty();
    }
    reported = largestBytes;
    return OptionalInt.of(largestBytes);
  }

  /// Rate-limits the warnings about oversized datagrams.
  boolean isWarningDue(long nowNs) {
    if (hasWarned && nowNs - lastWarningNs < WARNING_INTERVAL_NS) {
      return false;
    }
    hasWarned = true;
    lastWarningNs = nowNs;
    return true;
  }

  /// The warning about an oversized datagram.
  static String dropWarning(UdpTarget target, int bytes, int largestBytes) {
    return "a datagram of %d bytes to %s was dropped: at most %d fit the tunnel. Lower the MTU of the program (WireGuard: MTU = %d at both ends)"
        .formatted(bytes, target, largestBytes, largestBytes - WIREGUARD_BYTES);
  }
}
