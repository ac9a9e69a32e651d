package org.vexor.masque.link;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import org.apiguardian.api.API;

/// Resolves the proxy's host name before each connection attempt. An implementation may block, and
/// must be thread-safe.
@FunctionalInterface
@API(status = API.Status.STABLE)
public interface ProxyResolver {
  /// The JDK's resolver.
  ProxyResolver SYSTEM = host -> List.of(InetAddress.getAllByName(host));

  /// Returns at least one address for a host name or an IP address literal.
  List<InetAddress> resolve(String host) throws UnknownHostException;
}
