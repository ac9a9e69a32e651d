/// Quotas and rate limits, configured by [ProxyLimits]. [TunnelLedger] counts tunnels, and all
/// tunnels of a client share an [Allowance].
///
/// A client is identified by its authenticated name, or else by its IPv4 address or IPv6 /64. All
/// types are thread-safe.
@NullMarked
@API(status = API.Status.MAINTAINED)
package org.vexor.masque.proxy.limit;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
