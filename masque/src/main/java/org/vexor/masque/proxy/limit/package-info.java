/// Tunnel quotas and rate limits, configured by [ProxyLimits]. [TunnelQuotas] counts tunnels
/// against the quotas, and all tunnels of a client share one rate limiter, its [ClientRateLimiter].
///
/// A client is identified by its authenticated name, or else by its IPv4 address or IPv6 /64
/// prefix. All types are thread-safe.
@NullMarked
package org.vexor.masque.proxy.limit;

import org.jspecify.annotations.NullMarked;
