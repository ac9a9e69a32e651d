package org.vexor.masque.ip.proxy;

import java.time.Duration;
import java.util.List;
import org.vexor.masque.ip.IpRange;
import org.vexor.masque.ip.Ipv6Room;
import org.vexor.masque.ip.port.IpPort;
import org.vexor.masque.uri.UriTemplate;

/// The configuration of a proxy's CONNECT-IP service.
///
/// @param templates the URI templates that it serves; their hosts are ignored
/// @param pool the clients' addresses
/// @param routes advertised to clients
/// @param port the egress; closed with the proxy
/// @param pathKnown the time allowed for path MTU discovery
public record IpService(
    List<UriTemplate> templates,
    IpPool pool,
    List<IpRange> routes,
    IpPort port,
    Duration pathKnown) {
  public IpService {
    templates = List.copyOf(templates);
    routes = List.copyOf(routes);
  }

  /// Allows [Ipv6Room#PATH_KNOWN] for path MTU discovery.
  public IpService(List<UriTemplate> templates, IpPool pool, List<IpRange> routes, IpPort port) {
    this(templates, pool, routes, port, Ipv6Room.PATH_KNOWN);
  }
}
