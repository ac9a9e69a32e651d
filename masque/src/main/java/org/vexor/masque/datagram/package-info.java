/// HTTP Datagrams over HTTP/3 (RFC 9297 §2): their header, and dispatch to requests.
///
/// Start with [DatagramRegistry], which runs on the connection's event loop. A datagram that
/// precedes its request is buffered for about a round trip, within [EarlyLimits]. Every datagram is
/// counted under a [DatagramOutcome].
@NullMarked
package org.vexor.masque.datagram;

import org.jspecify.annotations.NullMarked;
