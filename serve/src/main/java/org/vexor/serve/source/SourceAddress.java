package org.vexor.serve.source;

import java.nio.file.Path;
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
      default ->
          throw new IllegalArgumentException(
              "'%s' is not a valid source; use udp://ADDR:PORT or file:PATH".formatted(text));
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

  private static SourceAddress parseFile(String text, String rest) {
    String path = rest.startsWith("///") ? rest.substring(2) : rest; // Accept file:///PATH too.
    if (path.isEmpty()) {
      throw new IllegalArgumentException("'%s' has no file path".formatted(text));
    }
    return new CaptureFile(PathResolver.PROCESS.resolve(path));
  }
}
