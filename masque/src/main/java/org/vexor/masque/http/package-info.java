/// Requests and streams, independent of the HTTP version, for client and proxy.
///
/// The packages `http1`, `http2` and `http3` implement [RequestStream] and call a [StreamListener],
/// always on the stream's event loop. Start with [UdpFlow], which carries UDP payloads on such a
/// stream. A payload is sent once, or dropped and counted; one that is too large for a QUIC
/// DATAGRAM frame is never sent as a capsule instead.
@NullMarked
@API(status = API.Status.MAINTAINED)
package org.vexor.masque.http;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
