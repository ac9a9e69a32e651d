package org.vexor.serve.source;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.vexor.base.text.PathResolver;
import org.vexor.packet.Endpoint;

/// The address of an additional source of shreds, parsed from a value of the option `--source`.
public sealed interface SourceAddress {
  /// The prefix of a source whose shreds must not be passed to other nodes.
  String PRIVATE_PREFIX = "private+";

  /// A local UDP port or a multicast group.
  ///
  /// @param interfaceName the interface on which to join the group
  record Udp(Endpoint endpoint, Optional<String> interfaceName) implements SourceAddress {
    public Udp(Endpoint endpoint) {
      this(endpoint, Optional.empty());
    }
  }

  /// A Jito block engine, which sends shreds to authenticated subscribers.
  ///
  /// @param server the engine's gRPC address, with the host name unresolved
  /// @param regions the regions to receive shreds from
  record Shredstream(InetSocketAddress server, List<String> regions) implements SourceAddress {
    public Shredstream {
      regions = List.copyOf(regions);
    }
  }

  /// A capture file.
  record CaptureFile(Path file) implements SourceAddress {}

  /// Parses a source, ignoring the [#PRIVATE_PREFIX] prefix.
  ///
  /// @throws IllegalArgumentException if it is malformed
  static SourceAddress parse(String text) {
    String address =
        text.startsWith(PRIVATE_PREFIX) ? text.substring(PRIVATE_PREFIX.length()) : text;
    int colon = address.indexOf(':');
    String scheme = colon < 0 ? "" : address.substring(0, colon);
    String rest = address.substring(colon + 1);
    return switch (scheme) {
      case "udp" -> parseUdp(text, stripLeadingSlashes(text, rest));
      case "file" -> parseFile(text, rest);
      case "shredstream" -> parseShredstream(text, stripLeadingSlashes(text, rest));
      default ->
          throw new IllegalArgumentException(
              ("'%s' is not a valid source; use udp://ADDR:PORT, file:PATH or"
                      + " shredstream://HOST:PORT/REGION")
                  .formatted(text));
    };
  }

  /// Whether `text` has the [#PRIVATE_PREFIX] prefix, so that the source's shreds must not be
  /// passed to other nodes.
  static boolean isPrivate(String text) {
    return text.startsWith(PRIVATE_PREFIX);
  }

  private static SourceAddress parseUdp(String text, String rest) {
    String[] parts = rest.split("\\?", 2);
    Endpoint endpoint = Endpoint.parse(parts[0]);
    if (parts.length == 1) {
      return new Udp(endpoint);
    }
    if (!endpoint.isMulticast() || !parts[1].matches("interface=[^\\s/&]{1,15}")) {
      throw new IllegalArgumentException(
          "'%s' is not udp://GROUP:PORT?interface=NAME with a multicast group".formatted(text));
    }
    return new Udp(endpoint, Optional.of(parts[1].substring("interface=".length())));
  }

  private static String stripLeadingSlashes(String text, String rest) {
    if (!rest.startsWith("//")) {
      throw new IllegalArgumentException("'%s' has no // before the address".formatted(text));
    }
    return rest.substring(2);
  }

  private static SourceAddress parseShredstream(String text, String rest) {
    int slash = rest.indexOf('/');
    String server = slash < 0 ? rest : rest.substring(0, slash);
    int colon = server.lastIndexOf(':');
    List<String> regions =
        Arrays.stream(rest.substring(slash + 1).split(",", -1))
            .filter(region -> !region.isEmpty())
            .toList();
    if (slash < 0
        || colon < 1
        || regions.isEmpty()
        || !server.substring(colon + 1).matches("\\d{1,5}")) {
      throw new IllegalArgumentException(
          "'%s' is not shredstream://HOST:PORT/REGION[,REGION]".formatted(text));
    }
    return new Shredstream(
        InetSocketAddress.createUnresolved(
            server.substring(0, colon), Integer.parseInt(server.substring(colon + 1))),
        regions);
  }

  private static SourceAddress parseFile(String text, String rest) {
    String path = rest.startsWith("///") ? rest.substring(2) : rest; // Accept file:///PATH too.
    if (path.isEmpty()) {
      throw new IllegalArgumentException("'%s' has no file path".formatted(text));
    }
    return new CaptureFile(PathResolver.PROCESS.resolve(path));
  }
}
