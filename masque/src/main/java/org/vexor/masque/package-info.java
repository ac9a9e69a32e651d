/// A MASQUE client and proxy, independent of Solana. The entry point is [ProxyClient].
///
/// ```
///   programs ──────────▶ client ─ link ─┐                      ┌─ proxy ─ UDP sockets, address policy
///   tunnel: PacketEngine ──┘            └─ http3, http2, http1 ─┘
///                                           http: streams and UDP flows of all three
///                                           capsule, datagram, uri, field: pure, shared by both sides
/// ```
///
/// Implements RFC 9297 (HTTP datagrams and capsules), 9298 (CONNECT-UDP), 9220 and 8441 (Extended
/// CONNECT) and 9209 (Proxy-Status).
@NullMarked
@API(status = API.Status.STABLE)
package org.vexor.masque;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
