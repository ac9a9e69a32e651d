package org.vexor.gateway.tunnel;

import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import org.vexor.masque.uri.UdpTarget;

/// When there is something to say about how large a tunnel's datagrams may be. Not for several
/// threads at once.
final class DatagramSizes {
  /// Between two lines about datagrams that were too large.
  private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(10);

  /// What WireGuard adds to a packet.
  private static final int WIREGUARD_BYTES = 32;

  private int seen;
  private int said;
  private boolean dropped;
  private long droppedNs;

  /// Looks at the largest size that fits, which grows while the path is being found out.
  ///
  /// @param largestBytes 0 while there is no tunnel
  /// @return what is to be said: a size that stayed for a look
  OptionalInt look(int largestBytes) {
    boolean isNews = largestBytes == seen && largestBytes > 0 && largestBytes != said;
    seen = largestBytes;
    if (!isNews) {
      return OptionalInt.empty();
    }
    said = largestBytes;
    return OptionalInt.of(largestBytes);
  }

  /// Whether it is time for a line about a datagram that was dropped.
  boolean isDue(long nowNs) {
    if (dropped && nowNs - droppedNs < PAUSE_NS) {
      return false;
    }
    dropped = true;
    droppedNs = nowNs;
    return true;
  }

  /// That line.
  static String dropped(UdpTarget target, int bytes, int largestBytes) {
    return "a datagram of %d bytes to %s was dropped: at most %d fit the tunnel. Lower the MTU of the program (WireGuard: MTU = %d at both ends)"
        .formatted(bytes, target, largestBytes, largestBytes - WIREGUARD_BYTES);
  }
}
