/// Requests and streams, independent of the HTTP version, for client and proxy.
///
/// The packages `http1`, `http2` and `http3` implement [RequestStream] and call a [StreamListener],
/// always on the stream's event loop. Start with [UdpFlow], which carries UDP payloads on such a
/// stream. It either sends a payload once, or drops and counts it. If QUIC DATAGRAM frames are in
/// use, a payload that is too large for them is dropped rather than sent as a capsule.
@NullMarked
package org.vexor.masque.http;

import org.jspecify.annotations.NullMarked;
