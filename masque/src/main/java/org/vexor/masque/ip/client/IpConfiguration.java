package org.vexor.masque.ip.client;

import java.util.List;
import org.vexor.masque.ip.IpRange;
import org.vexor.masque.proxy.policy.Network;

/// The configuration for the client's tunnel interface.
///
/// @param addresses the addresses that the proxy assigned
/// @param routes the routes that the proxy advertised
/// @param mtu the MTU to set on the interface, in bytes; at least 1,280 if there is an IPv6 address
public record IpConfiguration(List<Network> addresses, List<IpRange> routes, int mtu) {
  public IpConfiguration {
    addresses = List.copyOf(addresses);
    routes = List.copyOf(routes);
  }
}
