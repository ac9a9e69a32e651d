package org.vexor.packet.xdp.device;

import java.util.Arrays;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.vexor.linux.netlink.NeighbourResolver;

/// Refreshes the kernel's neighbor entries of next hops in use. The kernel does not see AF_XDP
/// traffic, so they would otherwise expire.
final class NeighbourRefresher implements AutoCloseable {
  /// An entry stays reachable for 15 to 45 s (net.ipv4.neigh.*.base_reachable_time_ms).
  private static final int PERIOD_TICKS = 30;

  private record Hop(long high, long low) {}

  private final Queue<long[]> reports = new ConcurrentLinkedQueue<>();
  private final NeighbourResolver resolver = NeighbourResolver.open();

  /// Reports next hops in use, as two longs each. Thread-safe.
  void inUse(long[] hops, int count) {
    reports.add(Arrays.copyOf(hops, 2 * count));
  }

  /// Asks the kernel to resolve the reported next hops, every 30 s. Control thread only.
  void refresh(int interfaceIndex, long ticks) {
    if (ticks % PERIOD_TICKS != 0) {
      return;
    }
    Set<Hop> hops = new HashSet<>();
    for (long[] report = reports.poll(); report != null; report = reports.poll()) {
      for (int i = 0; i < report.length; i += 2) {
        hops.add(new Hop(report[i], report[i + 1]));
      }
    }
    for (Hop hop : hops) {
      // On failure the entry expires, and its datagrams are sent through the kernel socket.
      int _ = resolver.resolve(interfaceIndex, hop.high, hop.low);
    }
  }

  @Override
  public void close() {
    resolver.close();
  }
}
