/// QUIC (RFC 9000, 9001, 9221) on any Netty datagram channel, including Vexor's backends. The entry
/// points are [QuicServer] and [QuicClient].
///
/// ```
/// DatagramTransport (event loops, channels)
///   └ QuicServer / QuicClient     TlsOptions, EndpointOptions, ConnectionLimits
///       └ datagram channel        DirectIoHandler (established connections, straight to quiche),
///           │                     then Netty's QUIC codec (quiche) for all others
///           └ connection          ConnectionDriver → ConnectionHandler, or Netty handlers
///               ├ streams         StreamDriver → StreamReceiver
///               └ datagrams       DatagramSender: bounded, every drop counted
/// ```
///
/// An application implements [Application.Callbacks], or uses Netty through [Application.Handlers].
///
/// - A connection, its streams and its callbacks stay on one event loop.
/// - The application gets a connection only after peer authentication, except for 0-RTT data.
/// - A datagram counts as sent only if QUIC accepted it; Netty also reports discarded ones as sent.
/// - Every connection is counted once when it closes, by reason.
///
/// See [org.vexor.quic.tls] for TLS, [org.vexor.quic.admission] for admission control,
/// [org.vexor.quic.direct] for direct packet I/O, `org.vexor.quic.path` for route selection,
/// `org.vexor.quic.cache` for connection caching and [org.vexor.quic.silence] for dead peer
/// detection. As in Netty, there is no pacing or ECN.
@NullMarked
@API(status = API.Status.STABLE)
package org.vexor.quic;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
