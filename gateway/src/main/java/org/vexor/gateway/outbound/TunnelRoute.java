package org.vexor.gateway.outbound;

import java.net.InetAddress;
import java.net.UnknownHostException;
import org.vexor.base.net.HttpProxy;
import org.vexor.base.net.Target;

/// A MASQUE proxy as a route for outbound TCP. Thread-safe.
public interface TunnelRoute {
  /// The loopback HTTP proxy that relays connections into the tunnel.
  HttpProxy proxy();

  /// Whether the tunnel works. Blocks until its first health check has finished.
  boolean isUsable();

  /// Has the MASQUE proxy resolve a name. Blocks.
  InetAddress resolve(Target target) throws UnknownHostException;

  /// Reports a failover to the tunnel, or the return from it.
  ///
  /// @param failure why the direct connection failed; empty if it has recovered
  void onRouteChanged(Target target, String failure);
}
