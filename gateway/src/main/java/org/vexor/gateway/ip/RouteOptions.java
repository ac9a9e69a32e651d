package org.vexor.gateway.ip;

import java.net.InetAddress;
import java.util.List;
import org.vexor.masque.ip.IpRange;
import org.vexor.masque.proxy.policy.Network;

/// The user's choices for an IP tunnel's interface.
///
/// @param only networks to route into the tunnel; empty for all that the proxy advertises
/// @param dns name servers to query through the tunnel; empty to keep the host's
/// @param mtu upper limit
public record RouteOptions(List<Network> only, List<InetAddress> dns, int mtu) {
  public RouteOptions {
    only = List.copyOf(only);
    dns = List.copyOf(dns);
  }

  List<IpRange> select(List<IpRange> advertised) {
    return only.isEmpty()
        ? advertised
        : advertised.stream()
            .flatMap(
                each ->
                    only.stream().flatMap(network -> each.within(IpRange.of(network, 0)).stream()))
            .toList();
  }
}
