/// The CONNECT-IP client (RFC 9484).
///
/// Start with [IpTunnel], which is thread-safe. It creates an `IpLink` for each CONNECT-IP request,
/// and reports each [IpConfiguration] to an [IpTunnelListener], which configures the network
/// interface. In both directions, only packets between the assigned addresses and the advertised
/// routes are relayed.
@NullMarked
package org.vexor.masque.ip.client;

import org.jspecify.annotations.NullMarked;
