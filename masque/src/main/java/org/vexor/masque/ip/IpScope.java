package org.vexor.masque.ip;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.vexor.masque.proxy.policy.Network;
import org.vexor.masque.uri.UdpTarget;

/// The scope of a CONNECT-IP request (RFC 9484 §4.6), which can restrict the tunnel to one host or
/// network, and to one IP protocol. If `host` and `network` are both empty, all destinations are in
/// scope.
///
/// @param host the target host name, which the proxy resolves
/// @param network the target network; empty if `host` is present
/// @param protocol the IP protocol number, or 0 for all protocols
public record IpScope(Optional<String> host, Optional<Network> network, int protocol) {
  /// All destinations and protocols.
  public static final IpScope ALL = new IpScope(Optional.empty(), Optional.empty(), 0);

  private static final String TARGET_VARIABLE = "target";
  private static final String PROTOCOL_VARIABLE = "ipproto";
  private static final String WILDCARD = "*";
  private static final int MAX_PROTOCOL_DIGITS = 3;

  /// Parses a scope from the percent-decoded `target` and `ipproto` variables of a URI template.
  /// Returns empty if they are malformed.
  public static Optional<IpScope> of(Map<String, String> values) {
    String target = values.getOrDefault(TARGET_VARIABLE, WILDCARD);
    int protocol = protocol(values.getOrDefault(PROTOCOL_VARIABLE, WILDCARD));
    if (protocol < 0) {
      return Optional.empty();
    }
    if (target.equals(WILDCARD)) {
      return Optional.of(new IpScope(Optional.empty(), Optional.empty(), protocol));
    }
    if (target.indexOf(':') >= 0 || target.matches("[0-9.]+(/[0-9]+)?")) {
      return network(target)
          .map(
              targetNetwork -> new IpScope(Optional.empty(), Optional.of(targetNetwork), protocol));
    }
    // UdpTarget is used only to validate the host name, so port 1 is a placeholder.
    return UdpTarget.parse(target, "1") instanceof UdpTarget.Parsed.Valid
        ? Optional.of(new IpScope(Optional.of(target), Optional.empty(), protocol))
        : Optional.empty();
  }

  /// Parses the `ipproto` variable. Returns 0 for the wildcard, and -1 if the text is invalid.
  private static int protocol(String text) {
    if (text.equals(WILDCARD)) {
      return 0;
    }
    boolean isNumeric =
        !text.isEmpty()
            && text.length() <= MAX_PROTOCOL_DIGITS
            && text.chars().allMatch(c -> c >= '0' && c <= '9');
    int value = isNumeric ? Integer.parseInt(text) : -1;
    // Protocol number 0 is the IPv6 Hop-by-Hop Options header, not a transport protocol, so it is
    // not a valid scope.
    return value > 0 && value <= 0xff ? value : -1;
  }

  private static Optional<Network> network(String text) {
    try {
      return Optional.of(Network.parse(text));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /// Returns the values of the URI template variables `target` and `ipproto` for this scope.
  public Map<String, String> values() {
    return Map.of(
        TARGET_VARIABLE,
        host.or(() -> network.map(Network::toString)).orElse(WILDCARD),
        PROTOCOL_VARIABLE,
        protocol == 0 ? WILDCARD : Integer.toString(protocol));
  }

  /// Returns the parts of `routes` that lie within this scope, keeping their order.
  ///
  /// @param hostAddresses the addresses to which [#host()] resolved; ignored if the scope has no
  ///   host name
  public List<IpRange> of(List<IpRange> routes, List<Network> hostAddresses) {
    List<Network> targets =
        host.isPresent() ? hostAddresses : network.map(List::of).orElse(List.of());
    boolean isUnrestricted = host.isEmpty() && network.isEmpty();
    return routes.stream()
        .flatMap(
            route ->
                isUnrestricted
                    ? Stream.of(route)
                    : targets.stream()
                        .flatMap(
                            targetNetwork -> route.within(IpRange.of(targetNetwork, 0)).stream()))
        .filter(route -> protocol == 0 || route.protocol() == 0 || route.protocol() == protocol)
        .map(route -> protocol == 0 ? route : route.withProtocol(protocol))
        .distinct()
        .toList();
  }
}
