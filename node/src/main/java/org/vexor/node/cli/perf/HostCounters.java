package org.vexor.node.cli.perf;

import java.io.IOException;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.vexor.packet.Endpoint;

/// CPU times and NIC drops from procfs. A counter that cannot be read is 0.
///
/// @param threadsNs the CPU time of the packet threads
/// @param hostNs the busy time of all CPUs, including `softirqNs`
record HostCounters(long elapsedNs, long threadsNs, long softirqNs, long hostNs) {
  /// The unit of `/proc/stat` (USER_HZ).
  private static final long TICK_NS = 10_000_000;

  static HostCounters read(long threadsNs) {
    // user, nice, system, idle, iowait, irq, softirq
    long[] ticks = row("/proc/stat", "cpu ", 7);
    long busy = Arrays.stream(ticks).sum() - ticks[3] - ticks[4];
    return new HostCounters(System.nanoTime(), threadsNs, ticks[6] * TICK_NS, busy * TICK_NS);
  }

  HostCounters minus(HostCounters start) {
    return new HostCounters(
        elapsedNs - start.elapsedNs,
        threadsNs - start.threadsNs,
        softirqNs - start.softirqNs,
        hostNs - start.hostNs);
  }

  /// Converts a CPU time to a number of cores, rounded to two decimals.
  double cores(long cpuNs) {
    return Math.round(100.0 * cpuNs / elapsedNs) / 100.0;
  }

  /// Returns the name of the interface that has an address, or an empty string.
  static String interfaceOf(Endpoint local) throws IOException {
    NetworkInterface nic = NetworkInterface.getByInetAddress(local.address());
    return nic == null ? "" : nic.getName().replaceFirst(":.*", "");
  }

  static long nicDrops(String name) {
    // bytes, packets, errs, drop (which includes rx_missed_errors), fifo
    long[] received = row("/proc/thread-self/net/dev", name + ":", 5);
    return received[3] + Math.max(received[2], received[4]);
  }

  private static long[] row(String file, String label, int columns) {
    try {
      return Arrays.copyOf(
          Files.readAllLines(Path.of(file)).stream()
              .map(String::strip)
              .filter(line -> line.startsWith(label))
              .flatMap(line -> Arrays.stream(line.substring(label.length()).strip().split(" +")))
              .mapToLong(Long::parseUnsignedLong)
              .toArray(),
          columns);
    } catch (IOException _) {
      return new long[columns];
    }
  }
}
