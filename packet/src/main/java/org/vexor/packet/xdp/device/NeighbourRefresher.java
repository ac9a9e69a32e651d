package org.vexor.packet.xdp.device;

import java.util.Arrays;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.vexor.linux.netlink.NeighbourResolver;

/// Refreshes the kernel's neighbor (ARP and NDP) entries of the next hops in use. The kernel does
/// not see AF_XDP traffic, so the entries would otherwise expire.
final class NeighbourRefresher implements AutoCloseable {
  /// The refresh interval in ticks of one second. It equals the average time for which an entry
  /// stays reachable by default (net.ipv4.neigh.*.base_reachable_time_ms).
  private static final int PERIOD_TICKS = 30;

  /// The IP address of a next hop, as its upper and lower 64 bits.
  private record Hop(long high, long low) {}

  /// The next hops that engines have recorded since the last refresh.
  private final Queue<long[]> recordedHops = new ConcurrentLinkedQueue<>();

  private final NeighbourResolver resolver = NeighbourResolver.open();

  /// Records next hops for the next refresh. Thread-safe.
  ///
  /// @param hops the IP addresses, each as two consecutive longs: its upper and its lower 64 bits
  /// @param count the number of addresses
  void recordInUse(long[] hops, int count) {
    recordedHops.add(Arrays.copyOf(hops, 2 * count));
  }

  /// Asks the kernel to resolve the recorded next hops if `ticks` is a multiple of [#PERIOD_TICKS].
  /// Called once per second, only by the device's control thread.
  void refresh(int interfaceIndex, long ticks) {
    if (ticks % PERIOD_TICKS != 0) {
      return;
    }
    Set<Hop> hops = new HashSet<>();
    for (long[] batch = recordedHops.poll(); batch != null; batch = recordedHops.poll()) {
      for (int i = 0; i < batch.length; i += 2) {
        hops.add(new Hop(batch[i], batch[i + 1]));
      }
    }
    for (Hop hop : hops) {
      // If this fails, the entry expires, and datagrams for that next hop are sent through the
      // kernel socket.
      int _ = resolver.resolve(interfaceIndex, hop.high, hop.low);
    }
  }

  @Override
  public void close() {
    resolver.close();
  }
}
