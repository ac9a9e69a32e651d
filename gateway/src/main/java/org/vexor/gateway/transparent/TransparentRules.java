package org.vexor.gateway.transparent;

import java.io.IOException;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.function.Supplier;
import org.vexor.base.host.Ipv6Support;
import org.vexor.gateway.host.HostState;
import org.vexor.gateway.host.NftTable;
import org.vexor.gateway.ip.DefaultRoute;
import org.vexor.gateway.ip.NameServers;
import org.vexor.linux.Errno;
import org.vexor.linux.KernelException;
import org.vexor.linux.netlink.IpPrefix;
import org.vexor.linux.netlink.MarkedRoutes;
import org.vexor.linux.socket.NamespaceLock;
import org.vexor.masque.local.TransparentProxy;
import org.vexor.masque.proxy.policy.Network;
import org.vexor.packet.Endpoint;

/// Diverts this network namespace's traffic to a transparent proxy until it is closed. Needs
/// CAP_NET_ADMIN.
public final class TransparentRules implements AutoCloseable {
  /// The number of the routing table, and the priority of the first rule.
  private static final int ROUTING_TABLE = 0x7678;

  /// kube-proxy adds this bit to the mark of a connection's first packet.
  private static final int KUBE_PROXY_BIT = 0x4000;

  private static final int IPV4_PREFIX_BITS = 96;

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final String TABLE = "inet vexor_transparent";
  private static final String ALREADY_RUNNING =
      "another `vexor tunnel transparent` is running in this network namespace; stop it first";

  private final NamespaceLock lock;
  private final Optional<MarkedRoutes> routes;
  private final HostState host;

  private TransparentRules(NamespaceLock lock, HostState host, Optional<MarkedRoutes> routes) {
    this.lock = lock;
    this.host = host;
    this.routes = routes;
  }

  /// Installs the rules, with TPROXY or else REDIRECT, and has `host` keep them. This object closes
  /// `host`.
  ///
  /// @param traffic called every second, since the exempt destinations may change
  /// @throws IllegalStateException if the kernel supports neither, `nft` fails, or another instance
  ///   is running
  public static TransparentRules open(
      HostState host, Supplier<RedirectRules> traffic, TransparentProxy proxy) {
    // A second instance must not touch the policy routing, even before the first has its table.
    NamespaceLock lock =
        NamespaceLock.tryAcquire("vexor-transparent")
            .orElseThrow(
                () ->
                    new IllegalStateException(
                        ALREADY_RUNNING + " (`ss -xap` shows the owner of @vexor-transparent)"));
    try {
      return install(host, traffic, proxy, lock);
    } catch (RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  private static TransparentRules install(
      HostState host, Supplier<RedirectRules> traffic, TransparentProxy proxy, NamespaceLock lock) {
    if (!NftTable.deleteStale(TABLE)) {
      throw new IllegalStateException(ALREADY_RUNNING);
    }
    boolean ownRoutes = DefaultRoute.isSelectedBy(traffic.get().only());
    MarkedRoutes routes;
    try {
      routes =
          MarkedRoutes.open(
              RedirectRules.MARK,
              ~KUBE_PROXY_BIT,
              ROUTING_TABLE,
              ownRoutes,
              proxy.udp().size() > 1);
    } catch (KernelException e) {
      throw new IllegalStateException(e.getMessage(), e);
    }
    try {
      NftTable.Attempt attempt =
          openTable(host, TABLE, traffic, each -> each.tproxy(proxy.tcp(), proxy.udp()));
      if (attempt instanceof NftTable.Attempt.Refused(String reason)
          && traffic.get().dns().isPresent()) {
        throw new IllegalStateException(
            "--dns needs TPROXY and NAT for nftables (modules nft_tproxy, nft_nat): " + reason);
      }
      if (attempt instanceof NftTable.Attempt.Done) {
        host.keep("the policy routing", HostState.ON_CHANGE, () -> restore(routes));
        host.keep(
            "the capture of new connections",
            HostState.ON_CHANGE,
            () -> requireNoOverride(routes, traffic.get()));
        return new TransparentRules(lock, host, Optional.of(routes));
      }
    } catch (IllegalStateException e) {
      routes.close();
      throw e;
    }
    routes.close();
    List<Network> connected = ownRoutes ? connectedNetworks() : List.of();
    return switch (openTable(
        host, TABLE, traffic, each -> each.except(connected).redirect(proxy.tcp()))) {
      case NftTable.Attempt.Done _ -> new TransparentRules(lock, host, Optional.empty());
      case NftTable.Attempt.Refused refused ->
          throw new IllegalStateException(
              "this kernel has neither TPROXY nor REDIRECT for nftables (modules nft_tproxy, nft_redir): "
                  + refused.reason());
    };
  }

  /// Creates a table, and has `host` keep it at the current rules.
  private static NftTable.Attempt openTable(
      HostState host,
      String name,
      Supplier<RedirectRules> traffic,
      Function<RedirectRules, List<String>> rulesOf) {
    NftTable.Attempt attempt = NftTable.open(host, name, rulesOf.apply(traffic.get()));
    if (attempt instanceof NftTable.Attempt.Done(NftTable table)) {
      host.keep(
          "the exemptions of nftables table " + name,
          POLL_INTERVAL,
          () -> {
            RedirectRules selection = traffic.get();
            List<String> rules = rulesOf.apply(selection);
            if (!table.hasRules(rules)) {
              table.update(rules);
              selection.dns().ifPresent(_ -> NameServers.resetQueryFlows());
            }
            return false;
          });
    }
    return attempt;
  }

  private static boolean restore(MarkedRoutes routes) throws IOException {
    try {
      return routes.restore();
    } catch (KernelException e) {
      // EACCES: IPv6 has been disabled since the start. The IPv4 routes were restored before it.
      if (e.errno() == Errno.EACCES && !Ipv6Support.hostHasGlobalAddress()) {
        return false;
      }
      throw e;
    }
  }

  /// Another program's rule is left alone, because it may also select routes that must stay.
  private static boolean requireNoOverride(MarkedRoutes routes, RedirectRules traffic) {
    var destinations = new ArrayList<>(RedirectRules.SAMPLE_DESTINATIONS);
    destinations.removeIf(
        sample ->
            !traffic.only().isEmpty()
                && traffic.only().stream()
                    .noneMatch(each -> each.contains(sample.high(), sample.low())));
    destinations.addAll(traffic.only());
    for (Network each : destinations) {
      OptionalInt table =
          routes.overridingTable(new IpPrefix(each.high(), each.low(), each.prefixBits()));
      if (table.isPresent()) {
        throw new IllegalStateException(
            "they take the default route of table %s; if that is a VPN's, stop the VPN, otherwise give its rule (`ip rule`) a priority above %d"
                .formatted(Integer.toUnsignedString(table.getAsInt()), ROUTING_TABLE + 1));
      }
    }
    return false;
  }

  /// The directly connected networks.
  private static List<Network> connectedNetworks() {
    try {
      return NetworkInterface.networkInterfaces()
          .flatMap(each -> each.getInterfaceAddresses().stream())
          .map(TransparentRules::network)
          .distinct()
          .toList();
    } catch (SocketException e) {
      throw new IllegalStateException("cannot list the host's IP addresses", e);
    }
  }

  private static Network network(InterfaceAddress address) {
    Endpoint own = Endpoint.of(address.getAddress(), 0);
    int bits = address.getNetworkPrefixLength() + (own.isIpv4() ? IPV4_PREFIX_BITS : 0);
    return new Network(own.high(), own.low(), bits);
  }

  /// Also captures what this host forwards from bridges.
  ///
  /// @param listeners one for each address family
  /// @return the reason if the kernel cannot
  /// @throws IllegalStateException if `nft` fails
  public Optional<String> captureBridges(
      Supplier<RedirectRules> traffic, List<Endpoint> listeners) {
    if (routes.isEmpty()) {
      return Optional.of("this kernel has no TPROXY");
    }
    List<Network> connected = connectedNetworks();
    for (Endpoint listener : listeners) {
      String name = (listener.isIpv4() ? "ip" : "ip6") + " vexor_bridges";
      if (openTable(host, name, traffic, each -> each.bridges(listener.isIpv4(), connected))
          instanceof NftTable.Attempt.Refused(String reason)) {
        return Optional.of(
            "the kernel needs nft_dup, nft_socket, and nft_fib in the forward hook: " + reason);
      }
    }
    return Optional.empty();
  }

  /// Whether UDP is captured too.
  public boolean capturesUdp() {
    return routes.isPresent();
  }

  @Override
  public void close() {
    try (lock) {
      host.close();
      routes.ifPresent(MarkedRoutes::close);
    }
  }
}
