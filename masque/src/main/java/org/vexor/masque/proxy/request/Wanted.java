package org.vexor.masque.proxy.request;

import org.apiguardian.api.API;
import org.vexor.masque.proxy.limit.TunnelLedger;
import org.vexor.masque.uri.UdpTarget;

/// A request for a tunnel to one target, after the proxy has admitted it.
///
/// @param transport the protocol that the proxy uses to reach the target
/// @param client the client's authenticated name; empty without authentication
/// @param place the tunnel's quota permit, which must be closed when the tunnel ends
@API(status = API.Status.INTERNAL)
public record Wanted(
    Transport transport, UdpTarget target, String client, TunnelLedger.Place place) {
  /// The protocol that the proxy uses to reach a target.
  @API(status = API.Status.MAINTAINED)
  public enum Transport {
    UDP,
    TCP
  }
}
