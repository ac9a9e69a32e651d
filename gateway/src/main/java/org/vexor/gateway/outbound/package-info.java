/// The program's routing policy for [org.vexor.base.net.Connector].
///
/// ```
/// HTTPS_PROXY, HTTP_PROXY, ALL_PROXY, NO_PROXY ─▶ ProxyVariables ─┐
///                     the node's MASQUE proxy ─▶ TunnelRoute ─────┴▶ OutboundRouter ─▶ Connector
/// ```
///
/// Invariant: neither an invalid variable nor an unavailable required tunnel falls back to a direct
/// connection. Entry point: [OutboundRouter].
@NullMarked
package org.vexor.gateway.outbound;

import org.jspecify.annotations.NullMarked;
