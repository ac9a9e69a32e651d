package org.vexor.gateway.ip;

import io.netty.util.NetUtil;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.vexor.linux.netlink.TunnelRouting;

/// The nftables rules that keep an IP tunnel's connections and DNS queries off the other
/// interfaces, whatever the host's routing and resolver are changed to.
public final class LeakGuard {
  private static final String TO_PORT = "meta l4proto { tcp, udp } th dport ";

  private static final String PRIVATE_IPV4 =
      "ip daddr { 10.0.0.0/8, 172.16.0.0/12, 192.168.0.0/16 }";
  private static final List<String> FAMILIES = List.of("ip", "ip6");

  private LeakGuard() {}

  /// Returns the rules, each with `%s` for the table's name.
  ///
  /// @param deviceIndex the index of the tunnel interface
  /// @param uplinks the indexes of the interfaces that have a default route
  /// @param sources the tunnel's current and former addresses
  /// @param dns the tunnel's name servers; if empty, queries are not restricted
  /// @param hostDns the host's current and former name servers, which containers inherit
  static List<String> rules(
      int deviceIndex,
      Collection<Integer> uplinks,
      Collection<InetAddress> sources,
      List<InetAddress> dns,
      Collection<InetAddress> hostDns) {
    List<InetAddress> allDns = Stream.concat(dns.stream(), hostDns.stream()).toList();
    var rules = new ArrayList<String>();
    rules.add("add chain %s leave { type filter hook postrouting priority filter; }");
    addExemptions(rules, "leave", uplinks, allDns);
    for (String family : FAMILIES) {
      set(family, sources)
          .ifPresent(set -> rules.add("add rule %s leave " + family + " saddr " + set + " drop"));
    }
    if (dns.isEmpty()) {
      return rules;
    }
    rules.addAll(lateResponseRules());
    // After other programs' DNAT, so that a Kubernetes service or a published port keeps its
    // queries.
    rules.add("add chain %s queries { type nat hook output priority -90; }");
    for (String family : FAMILIES) {
      // Also in the tunnel, since the proxy cannot reach a private name server of the host.
      String tunneled = "add rule %s queries oif " + deviceIndex + " " + family + " daddr ";
      set(family, hostDns)
          .filter(_ -> set(family, dns).isPresent())
          .ifPresent(set -> rules.add(tunneled + set + " " + redirect(family, dns)));
    }
    addExemptions(rules, "queries", uplinks, allDns);
    // A recursive server would not resolve an iterative query, whose RD bit is clear.
    rules.add("add rule %s queries udp dport 53 @th,80,8 & 1 == 0 return");
    rules.add("add chain %s containers { type nat hook prerouting priority -90; }");
    rules.add("add chain %s sources { type nat hook postrouting priority 90; }");
    for (String family : FAMILIES) {
      Optional<String> servers = set(family, dns);
      String redirect = redirect(family, dns);
      // Not the frames that are only bridged.
      String routed = " fib daddr type unicast fib daddr . iif oif missing ";
      set(family, hostDns)
          .map(set -> "meta iifkind \"bridge\" " + family + " daddr " + set + routed + redirect)
          .ifPresent(rule -> rules.add("add rule %s containers " + rule));
      String version = family.equals("ip") ? "ipv4" : "ipv6";
      for (int uplink : uplinks.stream().sorted().toList()) {
        String leaving = "meta nfproto " + version + " fib daddr oif " + uplink;
        rules.add("add rule %s containers meta iifkind \"bridge\" " + leaving + routed + redirect);
      }
      if (servers.isPresent()) {
        String toServers = family + " daddr " + servers.get() + " " + TO_PORT + "53";
        rules.add("add rule %s queries " + redirect);
        // A socket that was connected before the tunnel still has the host's address.
        rules.add("add rule %s sources " + toTunnel(List.of()) + " " + toServers + " masquerade");
        // A bound socket or another program's policy rule avoids our routes. Frames that are only
        // bridged have neither a local source nor an input interface.
        rules.add("add rule %s leave " + toServers + " fib saddr type local drop");
        rules.add("add rule %s leave " + toServers + " iif != 0 drop");
      }
    }

    rules.add("add rule %s leave ct status dnat return");
    rules.add("add rule %s leave ct direction reply return");
    // This host's other queries, also over TLS.
    rules.add("add rule %s leave " + TO_PORT + "{ 53, 853 } fib saddr type local drop");
    return rules;
  }

  /// Drops a response whose flow [NameServers#resetQueryFlows] has deleted. Conntrack would take it
  /// for the start of an inbound flow, and later queries for replies, which are not redirected.
  public static List<String> lateResponseRules() {
    String late = "udp sport 53 udp dport != 53 ct state new ";
    return List.of(
        "add chain %s late { type filter hook input priority filter; }",
        "add rule %s late " + late + "iif != lo drop",
        // The responses of a transparent tunnel, and of a name server on this host.
        "add chain %s late_own { type filter hook output priority filter; }",
        "add rule %s late_own " + late + "fib saddr type != local drop",
        "add rule %s late_own " + late + "oif != lo drop");
  }

  /// NAT cannot change the address family, so a query of another one is dropped.
  private static String redirect(String family, List<InetAddress> dns) {
    List<String> servers = texts(family, dns);
    return TO_PORT
        + "53 "
        + (servers.isEmpty() ? "drop" : "dnat " + family + " to " + servers.getFirst());
  }

  private static void addExemptions(
      List<String> rules, String chain, Collection<Integer> uplinks, List<InetAddress> dns) {
    var matches = new ArrayList<>(List.of(toTunnel(uplinks), "oif lo", "meta mark != 0"));
    FAMILIES.forEach(family -> matches.add(toContainer(family, uplinks, dns)));
    matches.forEach(match -> rules.add("add rule %s " + chain + " " + match + " return"));
  }

  /// Matches the queries that keep their server despite `--dns`: those to containers and to VPNs.
  ///
  /// @param family `ip` or `ip6`
  public static List<String> exemptQueries(String family, Collection<Integer> uplinks) {
    return List.of(toTunnel(uplinks), toContainer(family, uplinks, NameServers.ofHost()));
  }

  /// The LAN may be on a bridge too, so uplinks and name servers do not match.
  private static String toContainer(
      String family, Collection<Integer> uplinks, List<InetAddress> dns) {
    return "meta oifkind \"bridge\" "
        + notUplink(uplinks)
        + (family.equals("ip") ? PRIVATE_IPV4 : "ip6 daddr fc00::/7")
        + set(family, dns).map(set -> " " + family + " daddr != " + set).orElse("");
  }

  /// Matches this tunnel and other VPNs. A raw-IP modem also has the type 65534, ARPHRD_NONE.
  static String toTunnel(Collection<Integer> uplinks) {
    return notUplink(uplinks)
        + "meta oiftype 65534 meta oifkind { \""
        + String.join("\", \"", TunnelRouting.VPN_KINDS)
        + "\" }";
  }

  static String notUplink(Collection<Integer> uplinks) {
    return uplinks.stream()
        .sorted()
        .map(index -> "oif != " + index + " ")
        .collect(Collectors.joining());
  }

  private static Optional<String> set(String family, Collection<InetAddress> addresses) {
    return Optional.of(texts(family, addresses))
        .filter(texts -> !texts.isEmpty())
        .map(texts -> texts.stream().sorted().collect(Collectors.joining(", ", "{ ", " }")));
  }

  private static List<String> texts(String family, Collection<InetAddress> addresses) {
    return addresses.stream()
        .filter(each -> (each instanceof Inet4Address) == family.equals("ip"))
        .map(NetUtil::toAddressString)
        .distinct()
        .toList();
  }
}
