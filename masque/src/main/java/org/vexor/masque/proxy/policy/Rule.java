package org.vexor.masque.proxy.policy;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apiguardian.api.API;

/// The networks and ports that an allow or deny rule matches. Parameters named `high` and `low` are
/// the upper and lower 64 bits of an IPv6 or IPv4-mapped address.
///
/// @param networks one network or, for the wildcard `*`, both `0.0.0.0/0` and `::/0`
/// @param ports the port ranges; an empty list matches all ports
@API(status = API.Status.STABLE)
public record Rule(List<Network> networks, List<Ports> ports) {
  private static final String WILDCARD = "*";
  private static final List<Network> ALL_NETWORKS =
      List.of(Network.parse("0.0.0.0/0"), Network.parse("::/0"));

  public Rule {
    networks = List.copyOf(networks);
    ports = List.copyOf(ports);
  }

  /// An inclusive port range.
  public record Ports(int first, int last) {
    public Ports {
      if (first < 1 || last > 0xffff || first > last) {
        throw new IllegalArgumentException(
            "ports " + first + "-" + last + " are not a range within 1-65535");
      }
    }

    static Ports parse(String text) {
      int dash = text.indexOf('-');
      try {
        int first = Integer.parseInt(dash < 0 ? text : text.substring(0, dash));
        return new Ports(first, dash < 0 ? first : Integer.parseInt(text.substring(dash + 1)));
      } catch (NumberFormatException e) {
        throw new IllegalArgumentException("'" + text + "' is not a valid port or port range", e);
      }
    }

    @Override
    public String toString() {
      return first == last ? Integer.toString(first) : first + "-" + last;
    }
  }

  /// Parses `CIDR[:PORTS]`: `192.0.2.0/24`, `192.0.2.7:53,8000-8999`, `[2001:db8::/32]:443`,
  /// `2001:db8::/32`, `*:25`. An IPv6 network with ports needs brackets.
  ///
  /// @throws IllegalArgumentException if it is malformed
  public static Rule parse(String text) {
    String network = text;
    String ports = "";
    int closingBracket = text.lastIndexOf(']');
    int colon = text.lastIndexOf(':');
    if (text.startsWith("[")) {
      if (closingBracket < 0
          || (closingBracket + 1 < text.length() && text.charAt(closingBracket + 1) != ':')) {
        throw new IllegalArgumentException("'" + text + "': expected [NETWORK]:PORTS");
      }
      network = text.substring(1, closingBracket);
      ports = closingBracket + 1 < text.length() ? text.substring(closingBracket + 2) : "";
    } else if (colon >= 0 && text.indexOf(':') == colon) {
      network = text.substring(0, colon);
      ports = text.substring(colon + 1);
    }
    boolean matchesAllPorts =
        network.equals(text) || (text.startsWith("[") && closingBracket + 1 == text.length());
    return new Rule(
        network.equals(WILDCARD) ? ALL_NETWORKS : List.of(Network.parse(network)),
        matchesAllPorts ? List.of() : ports(ports));
  }

  private static List<Ports> ports(String text) {
    return Arrays.stream(text.split(",", -1)).map(Ports::parse).toList();
  }

  boolean matches(long high, long low, int port) {
    return (ports.isEmpty() || hasPort(port)) && hasAddress(high, low);
  }

  /// Whether the rule matches this port on an entire address family, that is, on `0.0.0.0/0` or
  /// `::/0`.
  boolean matchesEveryHost(int port) {
    return (ports.isEmpty() || hasPort(port)) && networks.stream().anyMatch(ALL_NETWORKS::contains);
  }

  private boolean hasPort(int port) {
    for (Ports each : ports) {
      if (port >= each.first() && port <= each.last()) {
        return true;
      }
    }
    return false;
  }

  boolean hasAddress(long high, long low) {
    for (Network each : networks) {
      if (each.contains(high, low)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public String toString() {
    String network = networks.equals(ALL_NETWORKS) ? WILDCARD : networks.getFirst().toString();
    if (ports.isEmpty()) {
      return network;
    }
    var portRanges = new ArrayList<String>();
    ports.forEach(each -> portRanges.add(each.toString()));
    boolean bracketed = network.indexOf(':') >= 0;
    return (bracketed ? "[" + network + "]" : network) + ":" + String.join(",", portRanges);
  }
}
