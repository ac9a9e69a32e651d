/// The MASQUE proxy. The entry point is [MasqueProxy];
/// [org.vexor.masque.proxy.request.ProxySettings] can be changed at run time.
///
/// ```
///   QUIC ─ http3 ──────────────┐                       ┌ request:  policy, access, limit, resolve
///   TCP ─ inbound ─ http2, 1.1 ┴▶ tunnel.FrontDesk ─▶──┤
///                                                      └ tunnel ─▶ outbound: sockets on the packets' event loops
/// ```
///
/// [org.vexor.masque.page] adapts HTTP forward proxy requests to TCP tunnels.
///
/// Each core runs an event loop whose packet engine serves both the HTTP/3 port and the target
/// sockets, so a datagram crosses the proxy on one thread. TCP uses separate NIO event loops.
@NullMarked
@API(status = API.Status.MAINTAINED)
package org.vexor.masque.proxy;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
