package org.vexor.gateway.ip;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.vexor.gateway.host.Nft;
import org.vexor.gateway.transparent.RedirectRules;
import org.vexor.linux.netlink.IpPrefix;
import org.vexor.linux.netlink.MarkedRoutes;
import org.vexor.linux.netlink.TunnelRouting;
import org.vexor.masque.proxy.policy.Network;
import org.vexor.packet.Endpoint;

/// The nftables rules of a [KillSwitch].
///
/// @param excluded the networks that the user has excluded from the tunnel
/// @param forwarded matches the forwarded packets that belong in the tunnel; empty for none
/// @param redirectsQueries whether the tunnel sends all DNS queries to a `--dns` server
public record KillSwitchRules(
    List<Network> excluded,
    Optional<String> forwarded,
    boolean redirectsQueries,
    boolean isTransparent) {
  private static final String QUERY = "meta l4proto { tcp, udp } th dport { 53, 853 } ";

  /// Destinations that take the default route (RFC 5737, RFC 9637).
  private static final List<InetAddress> REMOTE =
      List.of(InetAddress.ofLiteral("203.0.113.255"), InetAddress.ofLiteral("3fff::1"));

  /// The rules for an IP tunnel, which carries all forwarded packets.
  public static KillSwitchRules ofIpTunnel(boolean redirectsQueries) {
    return new KillSwitchRules(List.of(), Optional.of("iif != 0"), redirectsQueries, false);
  }

  /// The rules for a transparent tunnel.
  public static KillSwitchRules ofTransparentTunnel(
      List<Network> excluded, boolean capturesBridges, boolean redirectsQueries) {
    return new KillSwitchRules(
        excluded,
        Optional.of("meta iifkind \"bridge\"").filter(_ -> capturesBridges),
        redirectsQueries,
        true);
  }

  /// Why the host could not connect or resolve names under these rules; empty if it could.
  ///
  /// @param proxy the proxy's addresses, as far as they are known
  public Optional<String> problem(List<InetAddress> proxy) {
    TunnelRouting.HostRoutes routes = TunnelRouting.hostRoutes();
    // Captured connections would have that VPN's address, for which wg-quick drops our replies.
    if (isTransparent && REMOTE.stream().anyMatch(each -> takesVpnDefaultRoute(each, routes))) {
      return Optional.of("another VPN has the default route; stop it");
    }
    // That VPN's own packets have no route around this tunnel, so each would carry the other.
    for (InetAddress each : proxy) {
      if (takesVpnDefaultRoute(each, routes)) {
        return Optional.of(
            "another VPN has the default route, and carries the connection to the proxy; stop it, or run: sudo ip %srule add to %s lookup main"
                .formatted(each instanceof Inet4Address ? "" : "-6 ", each.getHostAddress()));
      }
    }
    if (redirectsQueries) {
      return Optional.empty();
    }
    List<Network> local =
        Stream.concat(DefaultRoute.PRIVATE.stream(), networks(routes).stream()).toList();
    return NameServers.ofHost().stream()
        .filter(
            server ->
                !((routes.hasEarlierVpn() || hasSpecificRoute(server, routes))
                    && isInOtherVpn(server, routes)))
        .map(KillSwitchRules::host)
        .filter(server -> covers(local, server) && !covers(excluded, server))
        .findFirst()
        .map(server -> Endpoint.address(server.high(), server.low()).getHostAddress())
        .map(
            server ->
                "a full tunnel blocks DNS queries to the private name server "
                    + server
                    + "; set --dns to a name server that the proxy reaches");
  }

  private static boolean hasSpecificRoute(InetAddress address, TunnelRouting.HostRoutes routes) {
    return covers(networks(routes), host(address));
  }

  /// Whether `address` takes a default route that another VPN has in a table of its own.
  private static boolean takesVpnDefaultRoute(
      InetAddress address, TunnelRouting.HostRoutes routes) {
    return !hasSpecificRoute(address, routes) && isInOtherVpn(address, routes);
  }

  /// Whether the host's route to `address`, without this tunnel, takes another program's VPN.
  private static boolean isInOtherVpn(InetAddress address, TunnelRouting.HostRoutes routes) {
    return routes.vpns().contains(outputInterface(address));
  }

  /// Whether the route to `proxy` takes a VPN, which may also count as an uplink.
  static boolean takesVpn(InetAddress proxy) {
    int index = outputInterface(proxy);
    return index > 0 && TunnelRouting.hostRoutes().destinations().containsKey(index);
  }

  private static int outputInterface(InetAddress address) {
    Network host = host(address);
    var destination = new IpPrefix(host.high(), host.low(), host.prefixBits());
    return MarkedRoutes.outputInterface(destination, BypassResolver.MARK);
  }

  /// Returns the rules for the host's current routes, each with `%s` for the table's name.
  ///
  /// @param outbound matches the connections that the host had opened before the rules
  /// @param isFull false while the rules may be lifted, so that those connections only stall
  List<String> current(BypassResolver resolver, List<String> outbound, boolean isFull) {
    var rules = new ArrayList<String>();
    rules.add("add chain %s allowed");
    Stream.concat(allowed(resolver).stream(), inbound(outbound, isFull).stream())
        .forEach(rule -> rules.add("add rule %s allowed " + rule));
    rules.add("add chain %s block");
    rules.add("add rule %s block jump allowed");
    rules.add("add rule %s block drop");
    // Frames that are only bridged have neither a local source nor an input interface.
    rules.add("add chain %s leave { type filter hook postrouting priority filter; }");
    rules.add("add rule %s leave fib saddr type local goto block");
    forwarded.ifPresent(match -> rules.add("add rule %s leave " + match + " goto block"));
    // Rejects, so that programs fall back to IPv4 at once, which postrouting cannot do. A packet
    // that was routed again still has its first output interface here.
    rules.add("add chain %s refuse { type filter hook output priority filter; }");
    rules.add("add rule %s refuse meta mark != 0 accept");
    rules.add("add rule %s refuse ct status dnat accept");
    rules.add("add rule %s refuse jump allowed");
    rules.add("add rule %s refuse meta l4proto tcp reject with tcp reset");
    rules.add("add rule %s refuse reject");
    return rules;
  }

  private List<String> allowed(BypassResolver resolver) {
    TunnelRouting.HostRoutes routes = TunnelRouting.hostRoutes();
    var rules = new ArrayList<String>();
    rules.add("oif lo accept");
    rules.add(LeakGuard.toTunnel(routes.uplinks()) + " accept");
    // A mark exempts a packet only if a policy rule routes by it.
    List<String> marks = new ArrayList<>(List.of("== " + BypassResolver.MARK));
    routes
        .marks()
        .forEach((mark, mask) -> marks.add("& 0x%x == 0x%x".formatted(mask, mark & mask)));
    marks.forEach(
        match ->
            rules.add("meta mark " + match + " meta mark != " + RedirectRules.MARK + " accept"));
    rules.addAll(accept(excluded));
    // Queries may go only to containers, and to a service address that is translated to one.
    rules.add(
        QUERY + "meta oifkind \"bridge\" " + LeakGuard.notUplink(routes.uplinks()) + "accept");
    rules.add(QUERY + "ct direction original ct status & dnat == 0 return");
    rules.add(QUERY + "ct state untracked,invalid return");
    // A VPN's networks are open only through its interface, so they close when it stops.
    routes
        .destinations()
        .forEach(
            (vpn, prefixes) ->
                accept(networks(prefixes.stream()))
                    .forEach(rule -> rules.add((vpn == 0 ? "" : "oif " + vpn + " ") + rule)));
    for (InetAddress each : resolver.lastAddresses()) {
      rules.addAll(
          accept(List.of(host(each))).stream()
              .map(rule -> rule + comment(resolver.lastHost()))
              .toList());
    }
    // Multicast, DHCP and neighbor discovery keep the link configured.
    rules.add("fib daddr type { broadcast, multicast } accept");
    rules.add("udp sport 68 udp dport 67 accept");
    rules.add("icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept");
    return rules;
  }

  private static List<String> inbound(List<String> outbound, boolean isFull) {
    var rules = new ArrayList<String>();
    outbound.forEach(
        match -> rules.add(match + " fib saddr type local " + (isFull ? "return" : "drop")));
    rules.add("ct direction reply accept");
    // An inbound connection whose start conntrack has not seen.
    rules.add("ct mark " + RedirectRules.MARK + " return");
    rules.add("fib saddr type local tcp flags & (syn | ack) != syn accept");
    return rules;
  }

  private static List<Network> networks(TunnelRouting.HostRoutes routes) {
    return networks(routes.destinations().values().stream().flatMap(List::stream));
  }

  private static List<Network> networks(Stream<IpPrefix> prefixes) {
    return prefixes
        .distinct()
        .map(each -> new Network(each.high(), each.low(), each.bits()))
        .toList();
  }

  private static boolean covers(List<Network> networks, Network host) {
    return networks.stream().anyMatch(each -> each.contains(host.high(), host.low()));
  }

  private static List<String> accept(List<Network> networks) {
    return networks.stream()
        .collect(
            Collectors.groupingBy(
                each -> Endpoint.isIpv4(each.high(), each.low()) ? "ip" : "ip6",
                Collectors.mapping(Network::toString, Collectors.joining(", "))))
        .entrySet()
        .stream()
        .map(each -> each.getKey() + " daddr { " + each.getValue() + " } accept")
        .toList();
  }

  /// Tags a rule with the proxy's name, which may be too long for a comment.
  private static String comment(String proxy) {
    return " comment \"proxy " + Integer.toHexString(proxy.hashCode()) + "\"";
  }

  /// The addresses of a proxy in the table that a crashed process has left.
  static List<InetAddress> recordedAddresses(String proxy) {
    return Pattern.compile("daddr (\\S+) accept" + comment(proxy))
        .matcher(Nft.listRules("table " + KillSwitch.TABLE).output())
        .results()
        .map(match -> InetAddress.ofLiteral(match.group(1)))
        .toList();
  }

  private static Network host(InetAddress address) {
    Endpoint endpoint = Endpoint.of(address, 0);
    return new Network(endpoint.high(), endpoint.low(), 128);
  }
}
