package org.vexor.linux.netlink;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.vexor.linux.Errno;
import org.vexor.linux.KernelException;
import org.vexor.linux.socket.AddressFamily;
import org.vexor.linux.socket.NamespaceLock;
import org.vexor.linux.socket.SocketAddress;

/// Policy routing for a tunnel interface: its own routing table, and the rules that select it. The
/// main table is not modified. In order:
///
/// 1. Marked packets, which are the tunnel's own, bypass the tunnel.
/// 2. Packets from a tunnel address, and queries to its name servers, use the tunnel.
/// 3. Sockets that already have another source address, such as accepted connections, bypass it.
/// 4. The main table's routes, except for default routes (shorter than /8), take precedence.
/// 5. Everything else, including forwarded packets, uses the tunnel's table.
///
/// No rule names an address of the host, so roaming needs no update. Routes disappear with the
/// interface. The rules of a killed process select an empty table, and the next [#open] deletes
/// them. Needs CAP_NET_ADMIN. Not thread-safe.
public final class TunnelRouting implements AutoCloseable {
  /// The link kinds of VPN interfaces.
  public static final List<String> VPN_KINDS = List.of("tun", "wireguard", "ovpn", "ovpn-dco");

  /// Each tunnel has a block of priorities. The first is also the number of its table.
  private static final int FIRST_PRIORITY = 30_400;

  private static final int BLOCK = 20;
  private static final int MAX_TUNNELS = 64;
  private static final int END_PRIORITY = FIRST_PRIORITY + MAX_TUNNELS * BLOCK;

  private static final int MARKED = 0;
  private static final int TUNNEL_SOURCE = 1;
  private static final int TUNNEL_DNS = 2;
  private static final int HOST_DNS = 3;
  private static final int NO_SOURCE = 4;
  private static final int HOST_SOURCE = 5;
  private static final int BY_DESTINATION = 6;
  private static final int SUBNET_MAIN = 7;
  private static final int SUBNET_TUNNEL = 8;
  private static final int MAIN = 9;
  private static final int TUNNEL = 10;
  private static final int END = 11;

  private static final List<Integer> DNS_PORTS = List.of(53, 853);
  private static final IpPrefix IPV4_MULTICAST =
      new IpPrefix(0, SocketAddress.MAPPED_PREFIX | 0xe000_0000L, 100);

  private final NetlinkSocket socket;
  private final NamespaceLock lock;
  private final int base;
  private final int mark;
  private int appliedCount;
  private Selectors applied = new Selectors(Set.of(), Set.of(), Set.of(), Set.of());

  /// What the rules match. Only `hostDns` may shrink between two calls of [#apply].
  ///
  /// @param sources the tunnel's current and former addresses
  /// @param subnets tunnel routes that take precedence over shorter prefixes of the main table
  /// @param tunnelDns name servers that are always queried through the tunnel
  /// @param hostDns name servers that are queried outside it
  public record Selectors(
      Set<IpPrefix> sources,
      Set<IpPrefix> subnets,
      Set<IpPrefix> tunnelDns,
      Set<IpPrefix> hostDns) {
    public Selectors {
      sources = Set.copyOf(sources);
      subnets = Set.copyOf(subnets);
      tunnelDns = Set.copyOf(tunnelDns);
      hostDns = Set.copyOf(hostDns);
    }
  }

  private TunnelRouting(NetlinkSocket socket, NamespaceLock lock, int base, int mark) {
    this.socket = socket;
    this.lock = lock;
    this.base = base;
    this.mark = mark;
  }

  /// Deletes stale rules and reserves an empty table in the calling thread's network namespace.
  ///
  /// @param mark firewall mark of the sockets that carry the tunnel
  /// @throws KernelException if the kernel refuses, or all tables are in use
  public static TunnelRouting open(int mark) {
    NetlinkSocket socket = NetlinkSocket.open(NetlinkSocket.NETLINK_ROUTE, 0);
    try {
      deleteStale(socket);
      Set<Integer> used =
          NetworkReader.routes(socket).stream().map(RouteEntry::table).collect(Collectors.toSet());
      for (int base = FIRST_PRIORITY; base < END_PRIORITY; base += BLOCK) {
        Optional<NamespaceLock> lock = used.contains(base) ? Optional.empty() : lock(base);
        if (lock.isPresent()) {
          return new TunnelRouting(socket, lock.get(), base, mark);
        }
      }
      throw new KernelException(
          "bind",
          Errno.EADDRINUSE,
          "all " + MAX_TUNNELS + " tunnel routing tables",
          "stop another tunnel");
    } catch (KernelException e) {
      socket.close();
      throw e;
    }
  }

  private static void deleteStale(NetlinkSocket socket) {
    int[] blocks =
        RuleRequest.installed(socket).stream()
            .mapToInt(rule -> Math.floorDiv(rule.priority() - FIRST_PRIORITY, BLOCK))
            .filter(block -> block >= 0 && block < MAX_TUNNELS)
            .distinct()
            .toArray();
    for (int block : blocks) {
      int base = FIRST_PRIORITY + block * BLOCK;
      Optional<NamespaceLock> unused = lock(base);
      if (unused.isPresent()) {
        try (var _ = unused.get()) {
          installed(socket, base).forEach(rule -> rule.delete(socket));
        }
      }
    }
  }

  private static Optional<NamespaceLock> lock(int base) {
    return NamespaceLock.tryAcquire("vexor-table-" + base);
  }

  private static List<RuleRequest> installed(NetlinkSocket socket, int base) {
    return RuleRequest.installed(socket).stream()
        .filter(rule -> rule.priority() >= base && rule.priority() < base + BLOCK)
        .toList();
  }

  /// The number of the tunnel's routing table.
  public int table() {
    return base;
  }

  /// Installs the rules, and restores any that another program has deleted.
  ///
  /// @throws KernelException if the kernel refuses
  public void apply(Selectors wanted) {
    var rules = new ArrayList<RuleRequest>();
    wanted.sources().stream()
        .map(IpPrefix::family)
        .distinct()
        .forEach(family -> addRules(rules, family, wanted));
    List<RuleRequest> present = installed(socket, base);
    if (wanted.equals(applied) && present.size() == rules.size()) {
      return;
    }
    present.stream()
        .filter(rule -> rule.priority() == base + HOST_DNS)
        .forEach(rule -> rule.delete(socket));
    rules.forEach(rule -> rule.add(socket));
    applied = wanted;
    appliedCount = rules.size();
  }

  /// Whether the rules of the last [#apply] are still installed.
  ///
  /// @throws KernelException if the kernel refuses
  public boolean isIntact() {
    return installed(socket, base).size() >= appliedCount;
  }

  /// Returns the indexes of the interfaces that have a default route in the main table.
  ///
  /// @throws KernelException if the kernel refuses
  public Set<Integer> uplinks() {
    return uplinks(NetworkReader.routes(socket));
  }

  /// The routes that are not a tunnel's.
  ///
  /// @param uplinks as [TunnelRouting#uplinks()] returns them
  /// @param vpns the indexes of other programs' layer 3 VPN interfaces that are not uplinks
  /// @param destinations those of all routes except the default routes, by the index of their VPN
  ///   interface, or 0 for any other interface
  /// @param marks the firewall marks, with their masks, that policy rules route ahead of any tunnel
  /// @param hasEarlierVpn whether a rule like wg-quick's takes traffic ahead of any tunnel
  public record HostRoutes(
      Set<Integer> uplinks,
      Set<Integer> vpns,
      Map<Integer, List<IpPrefix>> destinations,
      Map<Integer, Integer> marks,
      boolean hasEarlierVpn) {}

  /// Reads the routes of the calling thread's network namespace.
  ///
  /// @throws KernelException if the kernel refuses
  public static HostRoutes hostRoutes() {
    try (NetlinkSocket socket = NetlinkSocket.open(NetlinkSocket.NETLINK_ROUTE, 0)) {
      List<RouteEntry> routes = NetworkReader.routes(socket);
      Set<Integer> uplinks = uplinks(routes);
      Set<Integer> tunnels = interfaces(routes.stream().filter(TunnelRouting::isOfTunnel));
      Map<Integer, Link> vpnLinks =
          NetworkReader.links(socket).stream()
              .filter(link -> VPN_KINDS.contains(link.kind()))
              .collect(Collectors.toMap(Link::index, link -> link, (first, _) -> first));
      var destinations = new TreeMap<Integer, List<IpPrefix>>();
      for (RouteEntry each : routes) {
        if (!isOfTunnel(each) && !destination(each).isDefaultRoute()) {
          int index = each.route().interfaceIndex();
          destinations
              .computeIfAbsent(vpnLinks.containsKey(index) ? index : 0, _ -> new ArrayList<>())
              .add(destination(each));
        }
      }
      return new HostRoutes(
          uplinks,
          vpnLinks.values().stream()
              .filter(link -> link.mac() == -1)
              .map(Link::index)
              .filter(index -> !uplinks.contains(index) && !tunnels.contains(index))
              .collect(Collectors.toSet()),
          destinations,
          RuleRequest.selectedMarks(socket, FIRST_PRIORITY),
          RuleRequest.hasNegatedRule(socket, FIRST_PRIORITY));
    }
  }

  private static boolean isOfTunnel(RouteEntry route) {
    return route.table() >= FIRST_PRIORITY && route.table() < END_PRIORITY;
  }

  private static Set<Integer> uplinks(List<RouteEntry> routes) {
    return interfaces(
        routes.stream()
            .filter(each -> each.table() == RuleRequest.RT_TABLE_MAIN)
            .filter(each -> destination(each).isDefaultRoute()));
  }

  private static Set<Integer> interfaces(Stream<RouteEntry> routes) {
    return routes.map(each -> each.route().interfaceIndex()).collect(Collectors.toSet());
  }

  private static IpPrefix destination(RouteEntry route) {
    return new IpPrefix(route.high(), route.low(), route.prefix());
  }

  /// Returns the table of another tunnel whose rules come first, if it has a route that covers one
  /// of these subnets.
  ///
  /// @throws KernelException if the kernel refuses
  public OptionalInt overridingTable(Set<IpPrefix> subnets) {
    if (base == FIRST_PRIORITY || subnets.isEmpty()) {
      return OptionalInt.empty();
    }
    return NetworkReader.routes(socket).stream()
        .filter(each -> each.table() >= FIRST_PRIORITY && each.table() < base)
        .filter(each -> subnets.stream().anyMatch(destination(each)::covers))
        .mapToInt(RouteEntry::table)
        .min();
  }

  private void addRules(List<RuleRequest> rules, AddressFamily family, Selectors wanted) {
    IntFunction<RuleRequest> at =
        offset -> {
          var rule = new RuleRequest(family, base + offset);
          rules.add(rule);
          return rule;
        };
    at.apply(END).label();
    at.apply(BY_DESTINATION).label();
    at.apply(MARKED).mark(mark).jump(base + END);
    of(family, wanted.sources()).forEach(each -> at.apply(TUNNEL_SOURCE).from(each).lookup(base));
    for (int port : DNS_PORTS) {
      of(family, wanted.tunnelDns())
          .forEach(each -> at.apply(TUNNEL_DNS).to(each).port(port).lookup(base));
      of(family, wanted.hostDns())
          .forEach(each -> at.apply(HOST_DNS).to(each).port(port).jump(base + END));
    }
    // Before a source is chosen, an IPv4 lookup has source 0.0.0.0; an IPv6 one matches no prefix.
    if (family == AddressFamily.INET) {
      at.apply(NO_SOURCE)
          .from(new IpPrefix(0, SocketAddress.MAPPED_PREFIX, 128))
          .jump(base + BY_DESTINATION);
      at.apply(HOST_SOURCE).local().jump(base + END);
      at.apply(MAIN).to(IPV4_MULTICAST).lookupMain(IPV4_MULTICAST.length());
    } else {
      at.apply(HOST_SOURCE).local().from(new IpPrefix(0, 0, 1)).jump(base + END);
      at.apply(HOST_SOURCE).local().from(new IpPrefix(Long.MIN_VALUE, 0, 1)).jump(base + END);
    }
    for (IpPrefix subnet : of(family, wanted.subnets())) {
      at.apply(SUBNET_MAIN).to(subnet).lookupMain(subnet.length());
      at.apply(SUBNET_TUNNEL).to(subnet).lookup(base);
    }
    at.apply(MAIN).lookupMain(IpPrefix.MIN_SPECIFIC_LENGTH);
    at.apply(TUNNEL).lookup(base);
  }

  private static List<IpPrefix> of(AddressFamily family, Set<IpPrefix> prefixes) {
    return prefixes.stream().filter(each -> each.family() == family).toList();
  }

  /// Deletes the rules.
  @Override
  public void close() {
    try (lock;
        socket) {
      installed(socket, base).reversed().forEach(rule -> rule.delete(socket));
      deleteStale(socket);
    }
  }
}
