package org.vexor.gateway.ip;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.vexor.linux.KernelException;
import org.vexor.masque.ip.IpRange;
import org.vexor.masque.ip.port.IpPort;
import org.vexor.masque.ip.proxy.IpPool;
import org.vexor.masque.ip.proxy.IpService;
import org.vexor.masque.proxy.policy.Network;
import org.vexor.masque.uri.UriTemplate;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineThread;

/// Sets up a proxy's CONNECT-IP service on its host.
public final class IpGateway {
  static final String PREFIX = "vexor-ip";

  private static final List<Network> EVERYWHERE =
      List.of(Network.parse("0.0.0.0/0"), Network.parse("::/0"));

  private IpGateway() {}

  /// Creates the service, with a TUN interface unless egress is disabled.
  ///
  /// @param config with a pool
  /// @param outside the proxy's own addresses, which are excluded from the advertised routes
  /// @throws KernelException if the interface cannot be created
  /// @throws IllegalArgumentException if the pool is invalid
  /// @throws IOException if forwarding cannot be enabled
  /// @throws IllegalStateException if `nft` is missing or rejects the rules
  public static IpService open(IpConfig config, List<Network> outside) throws IOException {
    var pool = new IpPool(config.pool(), config.addressesPerClient());
    if (config.hasEgress()) {
      HostNat.restore(new HostForwarding()); // after a proxy that was killed
    }
    IpPort port =
        switch (config.egress()) {
          case KERNEL -> new ProxyInterface(pool, false);
          case NAT -> new ProxyInterface(pool, true);
          case NONE -> new ClientsOnly();
        };
    List<Network> reachable =
        !config.routes().isEmpty()
            ? config.routes()
            : config.hasEgress() ? EVERYWHERE : config.pool();
    List<IpRange> routes =
        reachable.stream()
            .filter(each -> pool.networks().stream().anyMatch(own -> sameFamily(own, each)))
            .map(each -> IpRange.of(each, 0))
            .toList();
    // For clients without policy routing, whose own packets would otherwise enter their tunnel.
    for (Network address : outside) {
      routes =
          routes.stream()
              .flatMap(each -> each.without(address.high(), address.low()).stream())
              .toList();
    }
    return new IpService(
        List.of(UriTemplate.parseIp("https://localhost" + UriTemplate.DEFAULT_IP_PATH)),
        pool,
        routes,
        port);
  }

  private static boolean sameFamily(Network one, Network other) {
    return Endpoint.isIpv4(one.high(), one.low()) == Endpoint.isIpv4(other.high(), other.low());
  }

  /// The commands with which an operator enables NAT and forwarding for the pool.
  public static List<String> setupCommands(IpService service) throws IOException {
    var commands = new ArrayList<String>();
    for (Network each : service.pool().networks()) {
      boolean ipv4 = HostNat.isIpv4(each);
      var rules = new ArrayList<>(HostNat.rules(each));
      boolean disabled = !HostForwarding.isEnabled(ipv4);
      if (disabled) {
        rules.add("add chain %1$s guard { type filter hook forward priority filter; }");
        rules.add(
            "add rule %1$s guard meta nfproto "
                + (ipv4 ? "ipv4" : "ipv6")
                + " iifname != \"vexor-ip*\" oifname != \"vexor-ip*\" drop");
      }
      commands.add(
          "nft 'add table inet vexor; " + String.join("; ", rules).formatted("inet vexor") + "'");
      if (disabled) {
        commands.addAll(HostForwarding.commands(ipv4));
      }
    }
    return List.copyOf(commands);
  }

  /// The port used when egress is disabled: it drops everything. Packets between clients never
  /// reach it.
  private static final class ClientsOnly implements IpPort {
    @Override
    public void start(Receiver receiver, Optional<EngineThread> engineThread) {}

    @Override
    public void send(ByteBuf packet) {}

    @Override
    public void close() {}
  }
}
