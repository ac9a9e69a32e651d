/// Relays the bytes of TCP tunnels (RFC 9110 §9.3.6), for both the client and the proxy. Start with
/// [TcpRelay], which connects a request stream to a TCP connection and runs on the stream's event
/// loop.
///
/// `RelaySide` decides how every tunnel ends, and reads neither side faster than the other accepts
/// the data.
@NullMarked
package org.vexor.masque.relay;

import org.jspecify.annotations.NullMarked;
