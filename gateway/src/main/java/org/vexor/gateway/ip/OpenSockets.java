package org.vexor.gateway.ip;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Finds the connections that this host has opened. Connection tracking does not know the direction
/// of a connection that is older than the first rule that uses it.
final class OpenSockets {
  private static final String TIME_WAIT = "06";
  private static final Path PORT_RANGE = Path.of("/proc/sys/net/ipv4/ip_local_port_range");

  /// @param remotePort 0 if the socket listens, or is not connected
  private record Socket(int localPort, int remotePort) {}

  private OpenSockets() {}

  /// Returns nftables matches for the connected sockets whose local port has no listener. A fixed
  /// port with an ephemeral remote port is that of a server that has closed its listener.
  ///
  /// @throws IllegalStateException if the kernel's lists of sockets cannot be read
  static List<String> outboundMatches() {
    var matches = new ArrayList<String>();
    int firstEphemeral = Integer.parseInt(lines(PORT_RANGE).getFirst().split("\\s", 2)[0]);
    for (String protocol : List.of("tcp", "udp")) {
      var sockets = new ArrayList<>(read(protocol));
      sockets.addAll(read(protocol + "6"));
      Set<Integer> listening =
          sockets.stream()
              .filter(each -> each.remotePort() == 0)
              .map(Socket::localPort)
              .collect(Collectors.toSet());
      String ports =
          sockets.stream()
              .filter(each -> !listening.contains(each.localPort()))
              .filter(
                  each -> each.localPort() >= firstEphemeral || each.remotePort() < firstEphemeral)
              .map(each -> each.localPort() + " . " + each.remotePort())
              .distinct()
              .collect(Collectors.joining(", "));
      if (!ports.isEmpty()) {
        matches.add("%1$s sport . %1$s dport { %2$s }".formatted(protocol, ports));
      }
    }
    return matches;
  }

  /// A line starts with `0: 0100007F:1F90 00000000:0000 0A`: both endpoints, and the state.
  private static List<Socket> read(String name) {
    Path file = Path.of("/proc/self/net", name);
    if (name.endsWith("6") && !Files.exists(file)) {
      return List.of(); // a kernel without IPv6
    }
    return lines(file).stream()
        .skip(1)
        .map(line -> line.strip().split("\\s+"))
        .filter(fields -> !fields[3].equals(TIME_WAIT))
        .map(fields -> new Socket(port(fields[1]), port(fields[2])))
        .toList();
  }

  private static List<String> lines(Path file) {
    try {
      return Files.readAllLines(file);
    } catch (IOException e) {
      throw new IllegalStateException("cannot read " + file + ": " + e + "; mount /proc", e);
    }
  }

  private static int port(String endpoint) {
    return Integer.parseInt(endpoint.substring(endpoint.indexOf(':') + 1), 16);
  }
}
