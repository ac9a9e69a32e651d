package org.vexor.gateway.ip;

import java.net.InetAddress;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.vexor.linux.Errno;
import org.vexor.linux.KernelException;
import org.vexor.linux.netlink.InterfaceSetup;
import org.vexor.linux.netlink.IpPrefix;
import org.vexor.linux.netlink.TunnelRouting;
import org.vexor.masque.ip.IpRange;
import org.vexor.masque.ip.Ipv6Room;
import org.vexor.masque.ip.client.IpConfiguration;
import org.vexor.masque.proxy.policy.Network;
import org.vexor.packet.Endpoint;

/// The addresses, routes and rules of a tunnel interface. Not thread-safe.
///
/// Routes are never withdrawn, and an address family keeps its last address: traffic that was once
/// routed into the tunnel is refused there rather than sent in the clear.
final class TunnelRoutes implements AutoCloseable {
  /// Bounds the state that a proxy can make this host keep.
  private static final int MAX_ENTRIES = 16_384;

  private static final int HOST_BITS = 128;

  private final InterfaceSetup setup;
  private final TunnelRouting routing;
  private final RouteOptions options;
  private final Set<IpPrefix> addresses = new LinkedHashSet<>();
  private final Set<IpPrefix> sources = new HashSet<>();
  private final Set<IpPrefix> routes = new HashSet<>();
  private final Set<IpPrefix> subnets = new HashSet<>();

  TunnelRoutes(String device, RouteOptions options) {
    this.options = options;
    setup = InterfaceSetup.of(device);
    try {
      routing = TunnelRouting.open(BypassResolver.MARK);
    } catch (KernelException e) {
      setup.close();
      throw e;
    }
  }

  /// Applies a configuration; may be repeated after a failure.
  ///
  /// @return a summary for the user
  String apply(IpConfiguration now) {
    int mtu = Math.min(now.mtu(), options.mtu());
    // Below 1,280 the kernel deletes the IPv6 routes, so a smaller MTU is set on the IPv4 routes.
    int linkMtu = Math.max(mtu, Ipv6Room.LEAST_BYTES);
    setup.up(linkMtu);
    List<Network> usable =
        now.addresses().stream().filter(each -> addAddress(prefix(each))).toList();
    refresh();
    for (boolean ipv4 : new boolean[] {true, false}) {
      List<IpPrefix> assigned =
          usable.stream().map(TunnelRoutes::prefix).filter(each -> each.isIpv4() == ipv4).toList();
      if (!assigned.isEmpty()) {
        applyFamily(
            assigned,
            options.select(now.routes()).stream().filter(each -> each.isIpv4() == ipv4).toList(),
            ipv4 ? mtu : linkMtu);
      }
    }
    refresh();
    return "addresses %s, %d routes, MTU %d"
        .formatted(
            String.join(", ", usable.stream().map(Network::toString).sorted().toList()),
            routes.size(),
            mtu);
  }

  private void applyFamily(List<IpPrefix> assigned, List<IpRange> ranges, int mtu) {
    IpPrefix source = assigned.getFirst();
    // A default route arrives in pieces around the proxy's addresses; these are not subnets.
    boolean isDefault = ranges.stream().anyMatch(TunnelRoutes::startsAtZero);
    for (IpRange range : ranges) {
      List<Network> networks = range.networks();
      networks.forEach(each -> remember(routes, prefix(each)));
      if (!isDefault && networks.size() == 1) {
        subnets.add(prefix(networks.getFirst()));
      }
    }
    hosts(options.dns()).stream()
        .filter(each -> each.isIpv4() == source.isIpv4())
        .forEach(routes::add);
    routes.stream()
        .filter(each -> each.isIpv4() == source.isIpv4())
        .forEach(each -> setup.replaceRoute(routing.table(), each, source, mtu));
    // Last, because deleting an address deletes the routes that still name it.
    for (IpPrefix old : List.copyOf(addresses)) {
      if (old.isIpv4() == source.isIpv4() && !assigned.contains(old)) {
        addresses.remove(old);
        setup.removeAddress(old.high(), old.low(), old.bits());
      }
    }
  }

  private static boolean startsAtZero(IpRange range) {
    return range.startHigh() == 0 && range.startLow() == (range.isIpv4() ? Endpoint.ipv4Low(0) : 0);
  }

  private static void remember(Set<IpPrefix> all, IpPrefix next) {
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
    } catch (KernelException e) {
      if (address.isIpv4() || (e.errno() != Errno.EACCES && e.errno() != Errno.EOPNOTSUPP)) {
        throw e;
      }
      return false;
    }
    remember(sources, new IpPrefix(address.high(), address.low(), HOST_BITS));
    addresses.add(address);
    return true;
  }

  /// Follows the host's name servers, and restores rules that a network manager has deleted.
  void refresh() {
    routing.apply(
        new TunnelRouting.Selectors(
            sources,
            subnets,
            hosts(options.dns()),
            hosts(options.dns().isEmpty() ? NameServers.privateOfHost() : List.of())));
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
    try (setup) {
      routing.close();
    }
  }
}
