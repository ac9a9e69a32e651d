package org.vexor.gateway.transparent;

import static org.vexor.gateway.masque.RequestHealth.DNS_PORT;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.vexor.gateway.ip.DefaultRoute;
import org.vexor.gateway.ip.LeakGuard;
import org.vexor.linux.netlink.TunnelRouting;
import org.vexor.masque.proxy.policy.Network;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.packet.Endpoint;

/// Generates the nftables rules that select traffic for the transparent proxy.
///
/// @param only the destinations to capture; empty for all
/// @param outside destinations that are never captured
/// @param dns the name server that receives all DNS queries, whatever their destination
public record RedirectRules(List<Network> only, List<Network> outside, Optional<InetAddress> dns) {
  /// The packet and connection mark of captured traffic. It avoids the bits that kube-proxy
  /// (0x4000), kubelet (0x8000) and CNI's portmap (0x2000) act on.
  public static final int MARK = 0x7678_0003;

  /// Addresses that take the default route; nothing leaves the host for them.
  static final List<Network> SAMPLE_DESTINATIONS =
      List.of(Network.parse("192.88.99.1"), Network.parse("3fff::1"));

  /// For each of [#SAMPLE_DESTINATIONS], an address whose queries are captured on any route.
  private static final List<InetAddress> PROBE_ADDRESSES =
      List.of(InetAddress.ofLiteral("192.88.99.2"), InetAddress.ofLiteral("3fff::2"));

  private static final String SET_MARKS = "ct mark set " + MARK + " meta mark set " + MARK;
  private static final String QUERY = "meta l4proto { tcp, udp } th dport " + DNS_PORT + " ";

  public RedirectRules {
    only = List.copyOf(only);
    outside = List.copyOf(outside);
  }

  /// Returns a copy that does not capture these destinations either.
  public RedirectRules except(List<Network> networks) {
    return new RedirectRules(
        only, Stream.concat(outside.stream(), networks.stream()).toList(), dns);
  }

  /// The target of the tunnel for a captured flow.
  public UdpTarget target(InetSocketAddress destination) {
    int port = destination.getPort();
    return UdpTarget.of(dns.filter(_ -> port == DNS_PORT).orElse(destination.getAddress()), port);
  }

  /// The addresses at which this host may reach [#dns]. It can lack a route to that server, or a
  /// default route.
  public List<InetAddress> probeAddresses() {
    return Stream.concat(PROBE_ADDRESSES.stream(), dns.filter(this::isSelected).stream()).toList();
  }

  private boolean isSelected(InetAddress address) {
    Endpoint host = Endpoint.of(address, 0);
    return only.stream().anyMatch(each -> each.contains(host.high(), host.low()));
  }

  /// Rules that mark local traffic, which policy routing sends to the loopback, and divert it there
  /// with TPROXY.
  List<String> tproxy(List<Endpoint> tcp, List<Endpoint> udp) {
    var rules = new ArrayList<String>();
    rules.add("add chain %s leave { type route hook output priority mangle; }");
    rules.add("add rule %s leave fib daddr type != unicast return");
    rules.add("add rule %s leave ct direction reply return");
    // Our replies to applications, whose source is the original destination.
    rules.add("add rule %s leave fib saddr type != local return");
    rules.add("add rule %s leave ct mark " + MARK + " meta mark set " + MARK + " return");
    // A mark from another program means that it routes this traffic itself.
    rules.add("add rule %s leave meta mark != 0 return");
    rules.add("add rule %s leave ct mark != 0 return");
    rules.addAll(selectionRules());
    rules.add("add rule %s leave meta l4proto { tcp, udp } " + SET_MARKS);
    // A connection whose SYN took a specific route stays direct. A captured one never leaves, even
    // if its policy rule is deleted. kube-proxy may have changed the mark of the SYN.
    String leaving = "add rule %s guard ct mark " + MARK + " oif != lo tcp flags & (syn | ack) ";
    rules.add("add chain %s guard { type filter hook postrouting priority mangle; }");
    rules.add(leaving + "== syn ct mark set 0");
    rules.add(leaving + "!= syn meta mark " + MARK + " drop");
    rules.add("add chain %s arrive { type filter hook prerouting priority mangle; }");
    tcp.forEach(each -> rules.add(tproxyRule("tcp", each)));
    udp.forEach(each -> rules.add(tproxyRule("udp", each)));
    if (dns.isPresent()) {
      rules.addAll(queryRules());
    }
    return rules;
  }

  /// Captures the host's DNS queries. A marked packet still takes a specific route, such as the
  /// LAN's, so they are translated to an address without one.
  private static List<String> queryRules() {
    String rule = "add rule %s queries ";
    var rules = new ArrayList<>(LeakGuard.lateResponseRules());
    // After other programs' DNAT, so that a Kubernetes service keeps its queries.
    rules.add("add chain %s queries { type nat hook output priority -90; }");
    rules.add(rule + "fib daddr type != unicast return");
    rules.add(rule + "fib saddr type != local return");
    rules.add(rule + "meta mark != { 0, " + MARK + " } return");
    for (Network sample : SAMPLE_DESTINATIONS) {
      String family = family(sample);
      String address = Endpoint.address(sample.high(), sample.low()).getHostAddress();
      String version = family.equals("ip") ? "meta nfproto ipv4 " : "meta nfproto ipv6 ";
      String probe = PROBE_ADDRESSES.get(SAMPLE_DESTINATIONS.indexOf(sample)).getHostAddress();
      String notProbe = family + " daddr != " + probe + " ";
      exemptQueries(family)
          .forEach(match -> rules.add(rule + version + notProbe + match + " return"));
      rules.add(rule + version + QUERY + SET_MARKS + " dnat " + family + " to " + address);
      // A socket that is bound to an interface avoids the route to the loopback.
      rules.add("add rule %s guard oif != lo " + family + " daddr " + address + " drop");
    }
    return rules;
  }

  private static List<String> exemptQueries(String family) {
    return LeakGuard.exemptQueries(family, TunnelRouting.hostRoutes().uplinks());
  }

  /// Captures packets that are forwarded from a bridge, after the host's firewall has accepted
  /// them. They are re-injected through the loopback, because TPROXY on the bridge itself loses the
  /// socket when br_netfilter is active. For a table of one address family.
  List<String> bridges(boolean ipv4, List<Network> connected) {
    String family = ipv4 ? "ip" : "ip6";
    String rule = "add rule %s capture ";
    var rules = new ArrayList<String>();
    rules.add("add chain %s capture");
    rules.add(rule + "meta l4proto != { tcp, udp } return");
    rules.add(rule + "meta mark != 0 return");
    rules.add(rule + "ct direction reply return");
    rules.add(rule + "ct status dnat return");
    if (!DefaultRoute.isSelectedBy(only)) {
      // Skips the connections that were already open. Conntrack never confirms a captured one.
      rules.add(rule + "ct status confirmed return");
    }
    // Frames that are only bridged, and a bridge that is the uplink. nftables cannot compare
    // two variables, so a set holds each input interface paired with itself.
    rules.add("add set %s same { type ifname . ifname; flags dynamic; timeout 1m; }");
    rules.add(rule + "update @same { iifname . iifname }");
    rules.add(rule + "iifname . oifname @same return");
    rules.add(rule + "fib daddr type != unicast return");
    String mark = "meta mark set " + MARK;
    String divert = mark + " dup to " + (ipv4 ? "127.0.0.1" : "::1") + " device lo drop";
    if (dns.isPresent()) {
      rules.add("add chain %s queries");
      exemptQueries(family).forEach(match -> rules.add("add rule %s queries " + match + " return"));
      rules.add("add rule %s queries " + divert);
      rules.add(rule + QUERY + "jump queries");
    }
    outside.stream()
        .filter(each -> family(each).equals(family))
        .forEach(each -> rules.add(rule + family + " daddr " + each + " return"));
    if (DefaultRoute.isSelectedBy(only)) {
      if (ipv4) {
        // With the mark, only destinations with a specific route have an output interface.
        rules.add(rule + mark + " fib daddr . mark oif exists meta mark set 0 return");
      } else {
        // That lookup also finds the default route in IPv6, so list the local networks.
        rules.add(rule + "ip6 daddr fc00::/7 return");
        connected.stream()
            .filter(each -> family(each).equals(family))
            .forEach(each -> rules.add(rule + "ip6 daddr " + each + " return"));
      }
    }
    if (only.isEmpty()) {
      rules.add(rule + divert);
    }
    only.stream()
        .filter(each -> family(each).equals(family))
        .forEach(each -> rules.add(rule + family + " daddr " + each + " " + divert));

    rules.add("add chain %s accepted { type filter hook forward priority 200; }");
    rules.add("add rule %s accepted meta iifkind \"bridge\" jump capture");
    // The kernel does not forward segments that belong to a local socket.
    rules.add("add chain %s open { type filter hook prerouting priority mangle; }");
    rules.add(
        "add rule %s open meta iifkind \"bridge\" meta l4proto tcp fib daddr type unicast socket transparent 1 "
            + divert);
    rules.add("add chain %s replies { type filter hook output priority raw; }");
    rules.add("add rule %s replies meta oifkind \"bridge\" fib saddr type != local notrack");
    return rules;
  }

  private static String tproxyRule(String protocol, Endpoint to) {
    return "add rule %s arrive iifname lo meta mark "
        + MARK
        + " meta nfproto "
        + (to.isIpv4() ? "ipv4" : "ipv6")
        + " meta l4proto "
        + protocol
        + (to.isIpv4() ? " tproxy ip to " : " tproxy ip6 to ")
        + to
        + " accept";
  }

  /// Rules for REDIRECT, which captures only TCP.
  List<String> redirect(List<Endpoint> tcp) {
    var rules = new ArrayList<String>();
    rules.add("add chain %s leave { type nat hook output priority -100; }");
    rules.add("add rule %s leave fib daddr type != unicast return");
    rules.add("add rule %s leave meta mark != 0 return");
    rules.addAll(selectionRules());
    for (Endpoint each : tcp) {
      rules.add(
          "add rule %s leave meta nfproto "
              + (each.isIpv4() ? "ipv4" : "ipv6")
              + " meta l4proto tcp redirect to :"
              + each.port());
    }
    return rules;
  }

  private List<String> selectionRules() {
    var rules = new ArrayList<String>();
    outside.forEach(
        each -> rules.add("add rule %s leave " + family(each) + " daddr " + each + " return"));
    if (!only.isEmpty()) {
      rules.add(skipUnselected(true));
      rules.add(skipUnselected(false));
    }
    // A connection that is already open cannot be captured.
    rules.add("add rule %s leave tcp flags & (syn | ack) != syn return");
    return rules;
  }

  private String skipUnselected(boolean ipv4) {
    String wanted =
        only.stream()
            .filter(each -> Endpoint.isIpv4(each.high(), each.low()) == ipv4)
            .map(Network::toString)
            .collect(Collectors.joining(", "));
    String version = ipv4 ? "ip" : "ip6";
    return wanted.isEmpty()
        ? "add rule %s leave meta nfproto " + (ipv4 ? "ipv4" : "ipv6") + " return"
        : "add rule %s leave " + version + " daddr != { " + wanted + " } return";
  }

  private static String family(Network network) {
    return Endpoint.isIpv4(network.high(), network.low()) ? "ip" : "ip6";
  }
}
