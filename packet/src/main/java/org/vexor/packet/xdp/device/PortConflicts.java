package org.vexor.packet.xdp.device;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PortException;

/// Finds other sockets that are bound to the same UDP port number, because AF_XDP would also
/// redirect the datagrams that are meant for them.
///
/// This matters only with SO_REUSEPORT or SO_REUSEADDR; otherwise the kernel rejects the second
/// bind itself. The sockets are read from /proc/net/udp and udp6 of the calling thread's network
/// namespace (net/ipv4/udp.c, udp4_format_sock).
public final class PortConflicts {
  private static final Path SOCKET_TABLES = Path.of("/proc/thread-self/net");
  private static final Path OWN_DESCRIPTORS = Path.of("/proc/self/fd");
  // The indexes of whitespace-separated fields in a line of /proc/net/udp.
  private static final int LOCAL_ADDRESS_FIELD = 1;
  private static final int INODE_FIELD = 9;

  private PortConflicts() {}

  /// Checks that no other process shares the port. Does nothing for port 0.
  ///
  /// @throws PortException if another process has a socket of the same address family that receives
  ///   the same datagrams, or if /proc cannot be read
  public static void check(Endpoint bind) {
    if (bind.port() == 0) {
      return;
    }
    try {
      Optional<String> foreignInode = foreignInode(bind);
      if (foreignInode.isPresent()) {
        throw new PortException(
            "port "
                + bind
                + " not opened: another program's socket shares the port (inode "
                + foreignInode.get()
                + ")",
            "`ss -uanpe sport = :" + bind.port() + "` shows its owner; choose another port");
      }
    } catch (IOException e) {
      throw new PortException(
          "port " + bind + " not opened: cannot list the sockets on this port: " + e.getMessage(),
          "mount /proc",
          e);
    }
  }

  private static Optional<String> foreignInode(Endpoint bind) throws IOException {
    List<String> lines = Files.readAllLines(SOCKET_TABLES.resolve(bind.isIpv4() ? "udp" : "udp6"));
    Set<String> inodes = new HashSet<>();
    for (String line : lines.subList(1, lines.size())) {
      String[] fields = line.strip().split("\\s+", -1);
      Endpoint local = endpoint(fields[LOCAL_ADDRESS_FIELD]);
      boolean overlaps =
          local.isAnyLocal() || bind.isAnyLocal() || local.withPort(0).equals(bind.withPort(0));
      if (overlaps && local.port() == bind.port()) {
        inodes.add(fields[INODE_FIELD]);
      }
    }
    inodes.removeAll(ownInodes());
    return inodes.stream().findFirst();
  }

  /// Returns the specific (non-wildcard) addresses that any socket has bound with one of these
  /// ports. The kernel prefers such a socket to a wildcard one (net/ipv4/udp.c, compute_score).
  static Set<Endpoint> specificBindings(Set<Integer> ports) {
    Set<Endpoint> bindings = new HashSet<>();
    for (String table : List.of("udp", "udp6")) {
      try (var lines = Files.lines(SOCKET_TABLES.resolve(table))) {
        lines
            .skip(1)
            .map(line -> endpoint(line.strip().split("\\s+", -1)[LOCAL_ADDRESS_FIELD]))
            .filter(local -> ports.contains(local.port()) && !local.isAnyLocal())
            .forEach(bindings::add);
      } catch (IOException | UncheckedIOException e) {
        // If a table cannot be read, assume that there are no further sockets.
        return bindings;
      }
    }
    return bindings;
  }

  /// Parses an endpoint of /proc/net/udp, such as `0100007F:1F90` for 127.0.0.1:8080. The address
  /// consists of hexadecimal 32-bit words in host byte order, which is assumed to be little-endian.
  static Endpoint endpoint(String text) {
    int colon = text.indexOf(':');
    int port = HexFormat.fromHexDigits(text, colon + 1, text.length());
    long[] words = new long[colon / 8];
    for (int i = 0; i < words.length; i++) {
      words[i] =
          Integer.toUnsignedLong(
              Integer.reverseBytes(HexFormat.fromHexDigits(text, 8 * i, 8 * i + 8)));
    }
    return words.length == 1
        ? new Endpoint(0, Endpoint.ipv4Low((int) words[0]), port)
        : new Endpoint(words[0] << 32 | words[1], words[2] << 32 | words[3], port);
  }

  private static Set<String> ownInodes() throws IOException {
    Set<String> inodes = new HashSet<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(OWN_DESCRIPTORS)) {
      for (Path file : files) {
        try {
          String target = Files.readSymbolicLink(file).toString();
          if (target.startsWith("socket:[")) {
            inodes.add(target.substring("socket:[".length(), target.length() - 1));
          }
        } catch (NoSuchFileException e) {
          // The descriptor was closed after the directory was listed.
        }
      }
    }
    return inodes;
  }
}
