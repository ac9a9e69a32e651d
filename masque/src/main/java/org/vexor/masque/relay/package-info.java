/// Relays the bytes of TCP tunnels (RFC 9110 §9.3.6), for both the client and the proxy. Start with
/// [TcpRelay], which connects a request stream to a TCP connection and runs on the stream's event
/// loop.
///
/// The end of a stream maps to a TCP FIN and an abort to a TCP RST, in both directions. All data is
/// delivered before a clean close, and neither side is read faster than the other side accepts the
/// data.
@NullMarked
package org.vexor.masque.relay;

import org.jspecify.annotations.NullMarked;
