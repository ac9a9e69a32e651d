package org.vexor.masque.proxy.request;

import org.vexor.masque.proxy.limit.TunnelQuotas;
import org.vexor.masque.uri.UdpTarget;

/// A request for a tunnel to one target, after the proxy has admitted it.
///
/// @param protocol the protocol that the proxy uses to reach the target
/// @param client the client's authenticated name; empty without authentication
/// @param permit the tunnel's quota permit, which must be closed when the tunnel ends
public record TunnelRequest(
    TunnelProtocol protocol, UdpTarget target, String client, TunnelQuotas.Place permit) {}
