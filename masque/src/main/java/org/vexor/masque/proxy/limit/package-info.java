/// Quotas and rate limits, configured by [ProxyLimits]. [TunnelLedger] counts tunnels, and all
/// tunnels of a client share an [Allowance].
///
/// A client is identified by its authenticated name, or else by its IPv4 address or IPv6 /64. All
/// types are thread-safe.
@NullMarked
package org.vexor.masque.proxy.limit;

import org.jspecify.annotations.NullMarked;
