/// The MASQUE proxy. The entry point is [MasqueProxy]. Its
/// [org.vexor.masque.proxy.request.ProxySettings] can be changed at run time.
///
/// A request arrives over QUIC, or over TCP through the `inbound` package, and goes to the request
/// dispatcher, `tunnel.RequestRouter`. The `request` package decides whether to admit it, using
/// `access` for authentication, `limit` for quotas, `resolve` for DNS and `policy` for destination
/// access control. The `tunnel` package then relays its traffic over the sockets of `outbound`.
/// [org.vexor.masque.forward] adapts HTTP forward proxy requests to TCP tunnels.
///
/// Each core runs an event loop whose packet engine serves both the HTTP/3 port and the target
/// sockets, so a datagram of an HTTP/3 tunnel crosses the proxy on one thread. TCP uses separate
/// NIO event loops.
@NullMarked
package org.vexor.masque.proxy;

import org.jspecify.annotations.NullMarked;
