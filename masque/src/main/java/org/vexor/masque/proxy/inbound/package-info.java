/// The proxy's TCP listener, which terminates TLS and then serves HTTP/2 or HTTP/1.1, as negotiated
/// with ALPN. Start with [TcpListener], the listener class. Connections run on NIO event loops.
///
/// Connections beyond the total or per-address limit are closed and counted. The TLS handshake and
/// the first request each have a timeout.
@NullMarked
package org.vexor.masque.proxy.inbound;

import org.jspecify.annotations.NullMarked;
