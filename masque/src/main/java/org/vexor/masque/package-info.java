/// A MASQUE client and proxy, independent of Solana. MASQUE tunnels UDP and IP traffic through an
/// HTTP proxy. The entry points are [ProxyClient] and [org.vexor.masque.proxy.MasqueProxy].
///
/// The main subpackages are:
///
/// - `client`: UDP tunnels that survive reconnection, over the connections that `link` opens;
/// - `tunnel`: packet engines that send through such tunnels;
/// - `proxy`: the server, with its UDP sockets and access control;
/// - `http3`, `http2` and `http1`: the HTTP versions, behind the common stream interface in `http`;
/// - `capsule`, `datagram`, `uri` and `field`: codecs without I/O, shared by client and proxy.
///
/// Implements RFC 9297 (HTTP datagrams and capsules), 9298 (CONNECT-UDP), 9220 and 8441 (Extended
/// CONNECT) and 9209 (Proxy-Status).
@NullMarked
package org.vexor.masque;

import org.jspecify.annotations.NullMarked;
