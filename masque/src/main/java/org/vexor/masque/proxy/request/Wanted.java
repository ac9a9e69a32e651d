package org.vexor.masque.proxy.request;

import org.vexor.masque.proxy.limit.TunnelLedger;
import org.vexor.masque.uri.UdpTarget;

/// An admitted request for one target.
///
/// @param transport the protocol towards the target
/// @param client the authenticated name; empty without authentication
/// @param place the quota permit, to be closed when the tunnel ends
public record Wanted(
    Transport transport, UdpTarget target, String client, TunnelLedger.Place place) {
  /// The protocol towards a target.
  public enum Transport {
    UDP,
    TCP
  }
}
