package org.vexor.runtime.cluster;

import org.apiguardian.api.API;
import org.vexor.packet.Endpoint;

/// How a node's UDP ports use a proxy, which determines the address that it advertises.
///
/// @param isAvailable whether gossip can go through a proxy
/// @param isRequired whether the node's own address must stay hidden
/// @param hasBoundPorts whether the node receives on ports of the proxy
@API(status = API.Status.STABLE)
public record ProxyUsage(boolean isAvailable, boolean isRequired, boolean hasBoundPorts) {
  /// No proxy.
  public static final ProxyUsage NONE = new ProxyUsage(false, false, false);

  /// Returns the address on this host of a port with the configured address `bind`. That is the
  /// wildcard address if the proxy binds the port, since this host need not have `bind` then.
  ///
  /// @hidden
  public Endpoint localAddress(Endpoint bind) {
    return hasBoundPorts ? bind.anyLocal() : bind;
  }
}
