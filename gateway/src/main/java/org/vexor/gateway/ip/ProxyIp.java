package org.vexor.gateway.ip;

import java.util.List;
import org.vexor.masque.proxy.policy.Network;

/// What a proxy is told of tunnels of IP packets.
///
/// @param pool networks to lend addresses from; empty where no such tunnels are offered
/// @param routes that clients are told of; empty for everywhere that there is a way to
/// @param egress where packets go that are not for another client
/// @param addressesPerClient quota of one client; 0 for a quarter of the pool
public record ProxyIp(
    List<Network> pool, List<Network> routes, IpEgress egress, int addressesPerClient) {
  /// No such tunnels.
  public static final ProxyIp NONE = new ProxyIp(List.of(), List.of(), IpEgress.KERNEL, 0);

  /// Whether they go on by this host.
  public boolean isPassedOn() {
    return egress != IpEgress.NONE;
  }

  public ProxyIp {
    pool = List.copyOf(pool);
    routes = List.copyOf(routes);
  }
}
