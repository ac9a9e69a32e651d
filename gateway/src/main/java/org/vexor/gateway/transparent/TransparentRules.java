package org.vexor.gateway.transparent;

import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.vexor.gateway.nft.NftTable;
import org.vexor.linux.KernelException;
import org.vexor.linux.netlink.MarkedRoutes;
import org.vexor.linux.socket.NamespaceLock;
import org.vexor.masque.front.TransparentFront;
import org.vexor.masque.proxy.policy.Network;
import org.vexor.packet.Endpoint;

/// Diverts this network namespace's traffic to a transparent proxy until it is closed. Needs
/// CAP_NET_ADMIN.
public final class TransparentRules implements AutoCloseable {
  /// The number of the routing table, and the priority of the first rule.
  private static final int ROUTING_TABLE = 0x7678;

  private static final int IPV4_PREFIX_BITS = 96;

  private static final String TABLE = "inet vexor_transparent";
  private static final String ALREADY_RUNNING =
      "another `vexor tunnel transparent` is running in this network namespace; stop it first";

  private final NamespaceLock lock;
  private final NftTable table;
  private final Optional<MarkedRoutes> routes;
  private final List<NftTable> bridges = new ArrayList<>();
  private final AtomicBoolean lost = new AtomicBoolean();

  private TransparentRules(NamespaceLock lock, NftTable table, Optional<MarkedRoutes> routes) {
    this.lock = lock;
    this.table = table;
    this.routes = routes;
  }

  /// Installs the rules, with TPROXY or else REDIRECT.
  ///
  /// @throws IllegalStateException if the kernel supports neither, `nft` fails, or another instance
  ///   is running
  public static TransparentRules open(RedirectRules traffic, TransparentFront front) {
    // A second instance must not touch the policy routing, even before the first has its table.
    NamespaceLock lock =
        NamespaceLock.tryAcquire("vexor-transparent")
            .orElseThrow(
                () ->
                    new IllegalStateException(
                        ALREADY_RUNNING + " (`ss -xap` shows the owner of @vexor-transparent)"));
    try {
      return install(traffic, front, lock);
    } catch (RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  private static TransparentRules install(
      RedirectRules traffic, TransparentFront front, NamespaceLock lock) {
    if (!NftTable.deleteStale(TABLE)) {
      throw new IllegalStateException(ALREADY_RUNNING);
    }
    boolean ownRoutes = traffic.only().isEmpty();
    MarkedRoutes routes;
    try {
      routes =
          MarkedRoutes.open(RedirectRules.MARK, ROUTING_TABLE, ownRoutes, front.udp().size() > 1);
    } catch (KernelException e) {
      throw new IllegalStateException(e.getMessage(), e);
    }
    try {
      NftTable.Attempt first = NftTable.open(TABLE, traffic.tproxy(front.tcp(), front.udp()));
      if (first instanceof NftTable.Attempt.Done done) {
        return new TransparentRules(lock, done.table(), Optional.of(routes));
      }
    } catch (IllegalStateException e) {
      routes.close();
      throw e;
    }
    routes.close();
    var outside = new ArrayList<>(traffic.outside());
    if (ownRoutes) {
      outside.addAll(connectedNetworks());
    }
    return switch (NftTable.open(
        TABLE, new RedirectRules(traffic.only(), outside).redirect(front.tcp()))) {
      case NftTable.Attempt.Done done -> new TransparentRules(lock, done.table(), Optional.empty());
      case NftTable.Attempt.Refused refused ->
          throw new IllegalStateException(
              "this kernel has neither TPROXY nor REDIRECT for nftables (modules nft_tproxy, nft_redir): "
                  + refused.reason());
    };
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
  public Optional<String> captureBridges(RedirectRules traffic, List<Endpoint> listeners) {
    if (routes.isEmpty()) {
      return Optional.of("this kernel has no TPROXY");
    }
    for (Endpoint listener : listeners) {
      String name = (listener.isIpv4() ? "ip" : "ip6") + " vexor_bridges";
      boolean _ = NftTable.deleteStale(name);
      switch (NftTable.open(name, traffic.bridges(listener.isIpv4(), connectedNetworks()))) {
        case NftTable.Attempt.Done done -> bridges.add(done.table());
        case NftTable.Attempt.Refused refused -> {
          return Optional.of(
              "the kernel needs nft_dup, nft_socket, and nft_fib in the forward hook: "
                  + refused.reason());
        }
      }
    }
    return Optional.empty();
  }

  /// Restores policy rules and routes that a network manager has deleted. Not thread-safe.
  ///
  /// @return whether any was missing
  /// @throws KernelException if the kernel refuses
  public boolean restoreRoutes() {
    return routes.isPresent() && routes.get().restore();
  }

  /// Whether the rules disappeared while this was open.
  public boolean isLost() {
    return lost.get();
  }

  /// Whether UDP is captured too.
  public boolean capturesUdp() {
    return routes.isPresent();
  }

  /// Runs a task if the rules disappear before this is closed, so that traffic bypasses the proxy.
  public void onLoss(Runnable task) {
    Runnable report =
        () -> {
          if (lost.compareAndSet(false, true)) {
            task.run();
          }
        };
    table.onLoss(report);
    bridges.forEach(each -> each.onLoss(report));
  }

  @Override
  public void close() {
    try (lock) {
      bridges.forEach(NftTable::close);
      table.close();
      routes.ifPresent(MarkedRoutes::close);
    }
  }
}
