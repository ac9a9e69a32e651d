/// Bound UDP (draft-ietf-masque-connect-udp-listen): one public port of the proxy for many peers,
/// which makes a client behind NAT reachable.
///
/// ```
/// client: CONNECT-UDP to *:*, connect-udp-bind ─▶ the proxy binds a port: proxy-public-address
/// client: COMPRESSION_ASSIGN 2, uncompressed   ─▶ any peer can now reach the client
/// datagram of context 2, in both directions: the peer's IP version, address and port, then the payload
/// ```
///
/// The proxy also supports compressed contexts, each for one peer, whose datagrams contain only the
/// payload. Only [BoundRequest] performs I/O. Entry points: [BoundRequest], [BindCapsule] and
/// [PeerHeader].
@NullMarked
package org.vexor.masque.bind;

import org.jspecify.annotations.NullMarked;
