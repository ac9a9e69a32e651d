package org.vexor.gateway.ip;

import java.util.List;
import org.vexor.masque.proxy.policy.Network;

/// A proxy's CONNECT-IP configuration.
///
/// @param pool the networks of client addresses; empty disables CONNECT-IP
/// @param routes advertised to clients; empty for everything reachable
/// @param egress how packets leave the proxy
/// @param addressesPerClient quota of one client; 0 for a quarter of the pool
public record IpConfig(
    List<Network> pool, List<Network> routes, IpEgress egress, int addressesPerClient) {
  /// CONNECT-IP is disabled.
  public static final IpConfig NONE = new IpConfig(List.of(), List.of(), IpEgress.KERNEL, 0);

  /// Whether the host forwards tunneled packets.
  public boolean hasEgress() {
    return egress != IpEgress.NONE;
  }

  public IpConfig {
    pool = List.copyOf(pool);
    routes = List.copyOf(routes);
  }
}
