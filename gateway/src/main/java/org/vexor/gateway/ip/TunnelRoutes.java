package org.vexor.gateway.ip;

import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import org.vexor.linux.Errno;
import org.vexor.linux.KernelException;
import org.vexor.linux.netlink.InterfaceSetup;
import org.vexor.linux.netlink.IpPrefix;
import org.vexor.linux.netlink.TunnelRouting;
import org.vexor.linux.tun.TunDevice;
import org.vexor.masque.ip.IpRange;
import org.vexor.masque.ip.Ipv6MtuCheck;
import org.vexor.masque.ip.client.IpConfiguration;
import org.vexor.masque.proxy.policy.Network;
import org.vexor.packet.Endpoint;

/// The addresses, routes and rules of a tunnel interface. Not thread-safe.
///
/// Routes are never withdrawn, and an address family keeps its last address: traffic that was once
/// routed into the tunnel is refused there rather than sent in the clear.
///
/// The kernel deletes an interface's routes when it goes down or loses its address, and a lookup in
/// an empty table continues with the next rule. So every route has a backup through a second TUN
/// interface, the guard, which is never read. Unlike a blackhole route it disappears with the
/// process, so a killed split tunnel blocks nothing.
final class TunnelRoutes implements AutoCloseable {
  /// Above the kernel's default for both address families.
  private static final int GUARD_METRIC = 4_096;

  /// Bounds the state that a proxy can make this host keep.
  private static final int MAX_ENTRIES = 16_384;

  private static final int HOST_BITS = 128;

  private final Deque<Runnable> resources = new ArrayDeque<>();
  private final InterfaceSetup setup;
  private final InterfaceSetup guard;
  private final TunnelRouting routing;

  private final RouteOptions options;
  private final Set<IpPrefix> addresses = new LinkedHashSet<>();
  private final Set<IpPrefix> sources = new HashSet<>();
  private final Set<IpPrefix> routes = new HashSet<>();
  private final Set<IpPrefix> subnets = new HashSet<>();

  /// Keyed by [IpPrefix#isIpv4].
  private final Map<Boolean, Family> families = new HashMap<>();

  private int linkMtu;
  private boolean isFull;
  private Set<IpPrefix> hostDns;

  /// What the routes of one address family have in common.
  private record Family(IpPrefix source, int mtu) {}

  TunnelRoutes(String device, RouteOptions options) {
    this.options = options;
    hostDns = directNameServers();
    try {
      setup = InterfaceSetup.of(device);
      resources.push(setup::close);
      TunDevice guardDevice = TunDevice.create("vexor-guard%d");
      resources.push(guardDevice::close);
      guard = InterfaceSetup.of(guardDevice.name());
      resources.push(guard::close);

      routing = TunnelRouting.open(BypassResolver.MARK);
    } catch (KernelException e) {
      resources.forEach(Runnable::run);
      throw e;
    }
  }

  /// The index of the tunnel interface.
  int interfaceIndex() {
    return setup.index();
  }

  /// Applies a configuration; may be repeated after a failure.
  ///
  /// @return a summary for the user
  String apply(IpConfiguration configuration) {
    int mtu = Math.min(configuration.mtu(), options.mtu());
    // Below 1,280 the kernel deletes the IPv6 routes, so a smaller MTU is set on the IPv4 routes.
    linkMtu = Math.max(mtu, Ipv6MtuCheck.MIN_MTU_BYTES);
    bringUp();
    List<Network> usable =
        configuration.addresses().stream().filter(each -> addAddress(prefix(each))).toList();
    applyRules();
    for (boolean ipv4 : new boolean[] {true, false}) {
      List<IpPrefix> assigned =
          usable.stream().map(TunnelRoutes::prefix).filter(each -> each.isIpv4() == ipv4).toList();
      if (!assigned.isEmpty()) {
        applyFamily(
            assigned,
            options.select(configuration.routes()).stream()
                .filter(each -> each.isIpv4() == ipv4)
                .toList(),
            ipv4 ? mtu : linkMtu);
      }
    }
    applyRules();
    return "addresses %s, %d routes, MTU %d"
        .formatted(
            String.join(", ", usable.stream().map(Network::toString).sorted().toList()),
            routes.size(),
            mtu);
  }

  private void bringUp() {
    guard.up(linkMtu);
    setup.up(linkMtu);
  }

  private void applyFamily(List<IpPrefix> assigned, List<IpRange> ranges, int mtu) {
    IpPrefix source = assigned.getFirst();
    // The pieces of a default route are not subnets.
    boolean isDefault = DefaultRoute.isCoveredBy(ranges);
    for (IpRange range : ranges) {
      List<Network> networks = range.networks();
      networks.forEach(each -> addBounded(routes, prefix(each)));
      if (!isDefault && networks.size() == 1) {
        subnets.add(prefix(networks.getFirst()));
      }
    }
    hosts(options.dns()).stream()
        .filter(each -> each.isIpv4() == source.isIpv4())
        .forEach(routes::add);
    var family = new Family(source, mtu);
    families.put(source.isIpv4(), family);
    installRoutes(family);
    // Last, because deleting an address deletes the routes that still name it.
    for (IpPrefix old : List.copyOf(addresses)) {
      if (old.isIpv4() == source.isIpv4() && !assigned.contains(old)) {
        addresses.remove(old);
        setup.removeAddress(old.high(), old.low(), old.bits());
        if (addresses.stream().noneMatch(each -> host(each).equals(host(old)))) {
          guard.removeAddress(old.high(), old.low(), HOST_BITS);
        }
      }
    }
  }

  private void installRoutes(Family family) {
    for (IpPrefix route : routes) {
      if (route.isIpv4() == family.source().isIpv4()) {
        guard.replaceRoute(routing.table(), route, family.source(), family.mtu(), GUARD_METRIC);
        setup.replaceRoute(routing.table(), route, family.source(), family.mtu());
      }
    }
  }

  private static void addBounded(Set<IpPrefix> all, IpPrefix next) {
    if (all.size() >= MAX_ENTRIES && !all.contains(next)) {
      throw new IllegalStateException(
          "the proxy sent more than "
              + MAX_ENTRIES
              + " routes or addresses; narrow them with --route");
    }
    all.add(next);
  }

  /// Returns false for an IPv6 address on a host that has IPv6 disabled.
  private boolean addAddress(IpPrefix address) {
    try {
      setup.addAddress(address.high(), address.low(), address.bits());
      // Without it a new socket would get a host address as its source, and bypass the tunnel.
      guard.addAddress(address.high(), address.low(), HOST_BITS);
    } catch (KernelException e) {
      if (address.isIpv4() || (e.errno() != Errno.EACCES && e.errno() != Errno.EOPNOTSUPP)) {
        throw e;
      }
      addresses.remove(address);
      families.remove(false);
      return false;
    }
    addBounded(sources, host(address));
    addresses.add(address);
    return true;
  }

  /// The tunnel's current and former addresses.
  List<InetAddress> sources() {
    return sources.stream().map(each -> Endpoint.address(each.high(), each.low())).toList();
  }

  /// The indexes of the interfaces that have a default route of the host.
  Set<Integer> uplinks() {
    return routing.uplinks();
  }

  /// Sends all DNS queries that would take the default route into the tunnel.
  void setFull() {
    isFull = true;
    hostDns = Set.of();
  }

  /// Updates the rules for the host's name servers.
  void followNameServers() {
    Set<IpPrefix> current = directNameServers();
    if (!current.equals(hostDns)) {
      hostDns = current;
      applyRules();
    }
  }

  private Set<IpPrefix> directNameServers() {
    return hosts(options.dns().isEmpty() && !isFull ? NameServers.privateOfHost() : List.of());
  }

  /// Restores the policy rules, and returns whether any was missing.
  boolean restoreRules() {
    boolean isIntact = routing.isIntact();
    applyRules();
    return !isIntact;
  }

  /// Restores the links, addresses and routes, and returns whether any was missing.
  boolean restoreRoutes() {
    boolean isDamaged =
        linkMtu > 0
            && !(isIntact(setup, addresses)
                && isIntact(guard, addresses.stream().map(TunnelRoutes::host).toList()));
    if (isDamaged) {
      bringUp();
      List.copyOf(addresses).forEach(this::addAddress);
      families.values().forEach(this::installRoutes);
    }
    return isDamaged;
  }

  /// Fails if a tunnel that was started earlier takes the traffic to one of this tunnel's subnets.
  boolean requireNoOverride() {
    OptionalInt table = routing.overridingTable(subnets);
    if (table.isPresent()) {
      throw new IllegalStateException(
          "the tunnel of table %d overrides them; start this tunnel before that one"
              .formatted(table.getAsInt()));
    }
    return false;
  }

  private boolean isIntact(InterfaceSetup device, Collection<IpPrefix> expected) {
    InterfaceSetup.State state = device.read(routing.table());
    return state.isUp()
        && state.addresses().containsAll(expected)
        && routes.stream()
            .filter(each -> families.containsKey(each.isIpv4()))
            .allMatch(state.routes()::contains);
  }

  private static IpPrefix host(IpPrefix address) {
    return new IpPrefix(address.high(), address.low(), HOST_BITS);
  }

  private void applyRules() {
    routing.apply(new TunnelRouting.Selectors(sources, subnets, hosts(options.dns()), hostDns));
  }

  boolean capturesIpv6() {
    return routes.stream().anyMatch(each -> !each.isIpv4());
  }

  private static Set<IpPrefix> hosts(List<InetAddress> hosts) {
    return hosts.stream()
        .map(each -> Endpoint.of(each, 0))
        .map(each -> new IpPrefix(each.high(), each.low(), HOST_BITS))
        .collect(Collectors.toSet());
  }

  private static IpPrefix prefix(Network network) {
    return new IpPrefix(network.high(), network.low(), network.prefixBits());
  }

  @Override
  public void close() {
    try {
      routing.close();
    } finally {
      resources.forEach(Runnable::run);
    }
  }
}
