package org.vexor.packet.channel;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.vexor.packet.Endpoint;

/// Reads the kernel's drop counters of a port's channels from /proc/net/udp, because the JDK does
/// not report them. Not thread-safe.
final class KernelDrops {
  // The fields of a line (net/ipv4/udp.c, udp4_format_sock).
  private static final int LOCAL_ADDRESS = 1;
  private static final int INODE = 9;
  private static final int DROPS = 12;

  private final Path table;
  private final Map<String, Long> countedByInode = new HashMap<>();
  private int port;

  KernelDrops(Endpoint local) {
    table = Path.of("/proc/thread-self/net", local.isIpv4() ? "udp" : "udp6");
    port = local.port();
  }

  /// Binds a channel, and identifies it as the port's new socket in the table.
  void bind(DatagramChannel channel, Endpoint local) throws IOException {
    // With SO_REUSEPORT, another thread may bind the same port.
    synchronized (KernelDrops.class) {
      Set<String> others = read().keySet();
      port =
          ((InetSocketAddress) channel.bind(local.toSocketAddress()).getLocalAddress()).getPort();
      read().keySet().stream()
          .filter(inode -> !others.contains(inode))
          .forEach(inode -> countedByInode.put(inode, 0L));
    }
  }

  /// Returns the number of datagrams that were dropped since the last call.
  long takeNew() {
    long drops = 0;
    for (var socket : read().entrySet()) {
      Long counted = countedByInode.replace(socket.getKey(), socket.getValue());
      // The kernel's counter has 32 bits.
      drops += counted == null ? 0 : (int) (socket.getValue() - counted);
    }
    return drops;
  }

  private Map<String, Long> read() {
    Map<String, Long> drops = new HashMap<>();
    String suffix = ":%04X".formatted(port);
    try {
      for (String line : Files.readAllLines(table)) {
        String[] fields = line.strip().split(" +", -1);
        if (fields[LOCAL_ADDRESS].endsWith(suffix)) {
          drops.put(fields[INODE], Long.parseLong(fields[DROPS]));
        }
      }
    } catch (IOException _) {
      // Without /proc, the drops are not observable.
    }
    return drops;
  }
}
