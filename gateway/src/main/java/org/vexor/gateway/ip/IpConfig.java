package org.vexor.gateway.ip;

import java.util.List;
import org.vexor.gateway.config.ConfigKey;
import org.vexor.gateway.config.Key;
import org.vexor.masque.proxy.policy.Network;

/// A proxy's CONNECT-IP configuration. An empty pool disables CONNECT-IP.
@Key.Table("proxy")
public record IpConfig(
    @Key(
            option = "--ip-pool",
            label = "CIDR",
            help =
                "Enable IP tunnels (CONNECT-IP) and assign client addresses from this network; at most one IPv4 and one IPv6 pool; needs CAP_NET_ADMIN")
        List<Network> pool,
    @Key(
            name = "ip_routes",
            option = "--ip-route",
            label = "CIDR",
            sample = "[]",
            help = "Route to advertise to IP tunnel clients; repeatable (default: all addresses)",
            keyHelp = "Routes to advertise to IP tunnel clients; same as --ip-route")
        List<Network> routes,
    @Key(
            option = "--ip-egress",
            label = "kernel|nat|none",
            defaultValue = "kernel",
            help =
                "Egress of IP tunnels: kernel (you configure forwarding), nat (automatic forwarding and masquerading) or none (only between clients) (default: kernel)")
        IpEgress egress,
    @Key(
            option = "--ip-addresses-per-client",
            label = "N",
            help = "Maximum IP tunnels of one client (default: a quarter of the pool, at least 2)")
        int addressesPerClient) {
  /// CONNECT-IP is disabled.
  public static final IpConfig NONE = ConfigKey.createDefault(IpConfig.class);

  /// Whether the host forwards tunneled packets.
  public boolean hasEgress() {
    return egress != IpEgress.NONE;
  }
}
