/// QUIC (RFC 9000, 9001, 9221) on any Netty datagram channel, including those of Vexor's packet
/// engines. It builds on Netty's QUIC codec, which wraps the native quiche library. The entry
/// points are [QuicServer] and [QuicClient].
///
/// ```
/// DatagramTransport (event loops, channels)
///   └ QuicServer / QuicClient     TlsOptions, EndpointOptions, ConnectionLimits
///       └ datagram channel        DirectIoHandler (established connections, straight to quiche),
///           │                     then Netty's QUIC codec for all other packets
///           └ connection          ConnectionDriver → ConnectionHandler, or Netty handlers
///               ├ streams         StreamDriver → StreamReceiver
///               └ datagrams       DatagramSender (bounded queue, counts dropped datagrams)
/// ```
///
/// An application supplies callbacks with [Application.Callbacks], Netty handlers with
/// [Application.Handlers], or a message handler with [Application.Messages].
///
/// - A connection, its streams and its callbacks stay on one event loop.
/// - A connection is reported as open only after the peer is authenticated. Only 0-RTT data can be
///   sent earlier.
/// - A datagram counts as sent only if quiche accepted it, whereas Netty also reports discarded
///   datagrams as sent.
/// - Every connection is counted once when it closes, by close reason.
///
/// See [org.vexor.quic.tls] for TLS, [org.vexor.quic.admission] for admission control,
/// [org.vexor.quic.direct] for direct packet I/O, `org.vexor.quic.path` for route selection,
/// `org.vexor.quic.cache` for connection caching and [org.vexor.quic.liveness] for dead peer
/// detection. Like Netty, this package supports neither packet pacing nor ECN.
@NullMarked
package org.vexor.quic;

import org.jspecify.annotations.NullMarked;
