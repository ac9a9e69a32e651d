package org.vexor.packet.xdp.firewall;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.vexor.packet.Endpoint;
import org.vexor.packet.Subnet;
import org.vexor.packet.xdp.firewall.Rule.Action;
import org.vexor.packet.xdp.firewall.Rule.Condition;
import org.vexor.packet.xdp.firewall.Rule.Field;

/// Evaluates rules for a UDP datagram between `local` and any remote host. A condition that is not
/// understood gives [Match#MAYBE].
///
/// @param local has port 0 if the rules must admit every port
/// @param link the name of the interface that has the address
/// @param state in connection tracking, such as `new`
record RuleMatcher(
    boolean isIncoming, Endpoint local, String link, boolean isBridge, String state) {
  enum Match {
    NEVER,
    MAYBE,
    ALWAYS;

    static Match of(boolean matches) {
      return matches ? ALWAYS : NEVER;
    }
  }

  private static final Set<String> INPUT_HOOKS = Set.of("ingress", "prerouting", "input");
  private static final Set<String> OUTPUT_HOOKS = Set.of("output", "postrouting", "egress");
  private static final Pattern PORTS = Pattern.compile("(\\d{1,5})(?::(\\d{1,5}))?");
  private static final List<Subnet> LOOPBACK = subnets("127.0.0.0/8", "::1");

  /// Also the deprecated IPv4-compatible and 6to4 addresses, to which firewalld rejects packets.
  private static final List<Subnet> NO_DESTINATION = subnets("127.0.0.0/8", "::/96", "2002::/16");

  /// The shared address space (RFC 6598), from which no host on the internet sends. Tailscale drops
  /// such sources on all interfaces but its own.
  private static final String SHARED_SPACE = "100.64.0.0/10";

  private static List<Subnet> subnets(String... texts) {
    return Stream.of(texts).map(Subnet::parse).toList();
  }

  RuleMatcher inState(String other) {
    return new RuleMatcher(isIncoming, local, link, isBridge, other);
  }

  /// Returns whether the datagram passes a base chain.
  boolean passes(String family, String hook) {
    boolean hasFamily =
        switch (family) {
          case "ip" -> local.isIpv4();
          case "ip6" -> !local.isIpv4();
          case "arp" -> false;
          case "bridge" -> isBridge;
          default -> true;
        };
    return hasFamily && (isIncoming ? INPUT_HOOKS : OUTPUT_HOOKS).contains(hook);
  }

  /// Returns what an action does to this datagram.
  Action effect(Action action) {
    return action == Action.MARK && !isIncoming ? Action.DROP : action;
  }

  Match match(Rule rule) {
    Match result = Match.ALWAYS;
    for (Condition condition : rule.conditions()) {
      Match match = match(condition);
      if (match == Match.NEVER) {
        return match;
      }
      result = match == Match.MAYBE ? match : result;
    }
    return selectsForgedSource(rule.conditions()) ? Match.NEVER : result;
  }

  private boolean selectsForgedSource(List<Condition> conditions) {
    return conditions.contains(Condition.is(Field.SOURCE, SHARED_SPACE))
        && conditions.stream().anyMatch(c -> c.field() == Field.INPUT_INTERFACE && c.isNegated())
        && matchAddress(true, SHARED_SPACE) == Match.NEVER;
  }

  private Match match(Condition condition) {
    Match result = Match.of(condition.isNegated());
    for (String value : condition.values()) {
      Match match = match(condition.field(), value);
      if (match == Match.ALWAYS) {
        return Match.of(!condition.isNegated());
      }
      result = match == Match.MAYBE ? match : result;
    }
    return result;
  }

  private Match match(Field field, String value) {
    if (value.equals(Condition.UNKNOWN_VALUE)) {
      return Match.MAYBE;
    }
    return switch (field) {
      case FAMILY -> matchName(value, local.isIpv4() ? "ip|ipv4" : "ip6|ipv6");
      case PROTOCOL ->
          value.matches("\\d+") ? Match.of(value.equals("17")) : matchName(value, "udp");
      case SOURCE -> matchAddress(!isIncoming, value);
      case DESTINATION -> matchAddress(isIncoming, value);
      case SOURCE_PORT -> matchPort(isIncoming ? 0 : local.port(), value);
      case DESTINATION_PORT -> matchPort(isIncoming ? local.port() : 0, value);
      case INPUT_INTERFACE -> matchInterface(isIncoming ? link : "", value);
      case OUTPUT_INTERFACE -> matchInterface(isIncoming ? "" : link, value);
      case STATE -> matchName(value, state);
      case DESTINATION_TYPE -> matchName(value, isIncoming ? "local" : "unicast");
      case PACKET_TYPE -> matchName(value, "host|unicast");
      case REVERSE_PATH -> isIncoming ? matchName(value, "true") : Match.MAYBE;
      case UNKNOWN -> Match.MAYBE;
    };
  }

  /// Compares a symbolic constant. A number is not understood.
  private static Match matchName(String value, String actual) {
    return value.matches("[A-Za-z].*") ? Match.of(value.matches("(?i)" + actual)) : Match.MAYBE;
  }

  /// @param name an empty string if the packet has no such interface
  private static Match matchInterface(String name, String value) {
    if (value.matches("\\d+")) {
      return Match.MAYBE; // an index
    }
    return Match.of(
        value.matches(".*[*+]")
            ? name.startsWith(value.substring(0, value.length() - 1))
            : name.equals(value));
  }

  /// @param port 0 if it can be any port
  private static Match matchPort(int port, String value) {
    var range = PORTS.matcher(value);
    if (port == 0 || !range.matches()) {
      return Match.MAYBE;
    }
    int first = Integer.parseInt(range.group(1));
    int last = range.group(2) == null ? first : Integer.parseInt(range.group(2));
    return Match.of(first <= port && port <= last);
  }

  private Match matchAddress(boolean isLocal, String value) {
    if (value.startsWith("::ffff:")) {
      return Match.NEVER; // IPv4-mapped addresses do not occur in packets
    }
    Subnet subnet;
    try {
      subnet = Subnet.parse(value);
    } catch (IllegalArgumentException _) {
      return Match.MAYBE;
    }
    if (isLocal) {
      return Match.of(subnet.contains(local.high(), local.low()));
    }
    if (value.endsWith("/0")) {
      return Match.ALWAYS;
    }
    return (isIncoming ? LOOPBACK : NO_DESTINATION)
            .stream()
                .anyMatch(
                    each ->
                        each.bits() <= subnet.bits() && each.contains(subnet.high(), subnet.low()))
        ? Match.NEVER
        : Match.MAYBE;
  }
}
