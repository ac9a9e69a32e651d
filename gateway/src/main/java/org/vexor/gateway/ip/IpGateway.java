package org.vexor.gateway.ip;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.vexor.linux.KernelException;
import org.vexor.linux.netlink.InterfaceSetup;
import org.vexor.linux.tun.TunDevice;
import org.vexor.masque.ip.IpRange;
import org.vexor.masque.ip.port.IpPort;
import org.vexor.masque.ip.port.TunPort;
import org.vexor.masque.ip.proxy.IpPool;
import org.vexor.masque.ip.proxy.IpService;
import org.vexor.masque.proxy.policy.Network;
import org.vexor.masque.uri.UriTemplate;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineThread;

/// The proxy's end of IP tunnels on its host.
public final class IpGateway {
  static final String PREFIX = "vexor-ip";

  /// Of the interface; what does not fit a client's tunnel is told to its sender.
  private static final int MTU = 1_500;

  private static final List<Network> EVERYWHERE =
      List.of(Network.parse("0.0.0.0/0"), Network.parse("::/0"));

  private IpGateway() {}

  /// Opens the interface and gives it the first address of each network, if packets go on into the
  /// kernel.
  ///
  /// @param config with a pool
  /// @param outside the proxy's own addresses, which no client should send into its tunnel
  /// @throws KernelException when there is no interface to be had
  /// @throws IllegalArgumentException when the pool cannot be one
  /// @throws IOException when forwarding cannot be turned on
  /// @throws IllegalStateException when there are no rules of nftables to be had
  public static IpService open(ProxyIp config, List<Network> outside) throws IOException {
    var pool = new IpPool(config.pool(), config.addressesPerClient());
    if (config.isPassedOn()) {
      HostNat.restore(new HostForwarding()); // after a proxy that was killed
    }
    IpPort port =
        switch (config.egress()) {
          case KERNEL -> open(pool);
          case NAT -> openWithNat(pool);
          case NONE -> new ClientsOnly();
        };
    List<Network> reached =
        !config.routes().isEmpty()
            ? config.routes()
            : config.isPassedOn() ? EVERYWHERE : config.pool();
    List<IpRange> routes =
        reached.stream()
            .filter(each -> pool.networks().stream().anyMatch(own -> alike(own, each)))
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

  private static boolean alike(Network one, Network other) {
    return Endpoint.isIpv4(one.high(), one.low()) == Endpoint.isIpv4(other.high(), other.low());
  }

  private static IpPort openWithNat(IpPool pool) throws IOException {
    TunPort port = open(pool);
    try {
      return new NatPort(port, HostNat.start(port.device().name(), pool.networks()));
    } catch (IOException | IllegalStateException e) {
      port.close();
      throw e;
    }
  }

  private static TunPort open(IpPool pool) {
    TunDevice device = TunDevice.open(PREFIX + "%d");
    try (InterfaceSetup setup = InterfaceSetup.of(device.name())) {
      setup.up(MTU);
      List<Network> own = pool.own();
      for (int i = 0; i < own.size(); i++) {
        // With the prefix of its network, so that the kernel sends all of it this way.
        setup.addAddress(own.get(i).high(), own.get(i).low(), pool.networks().get(i).prefixBits());
      }
      return new TunPort(device);
    } catch (KernelException e) {
      device.close();
      throw e;
    }
  }

  /// What is missing for clients to reach the world through this host, as commands; empty when
  /// nothing is.
  public static List<String> missing(IpService service) throws IOException {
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

  /// Goes with the rules that its packets need.
  private record NatPort(IpPort port, HostNat nat) implements IpPort {
    @Override
    public void start(Receiver receiver, Optional<EngineThread> tunnels) {
      port.start(receiver, tunnels);
    }

    @Override
    public void send(ByteBuf packet) {
      port.send(packet);
    }

    @Override
    public void close() {
      port.close();
      nat.close();
    }
  }

  /// For clients that reach each other alone: they do so before a port is asked.
  private static final class ClientsOnly implements IpPort {
    @Override
    public void start(Receiver receiver, Optional<EngineThread> tunnels) {}

    @Override
    public void send(ByteBuf packet) {}

    @Override
    public void close() {}
  }
}
