/// Votor's QUIC transport, compatible with the agave-votor-transport crate. Connections are one-way
/// and carry only datagrams, from a [VotorDialler] to a [VotorServer]. Both ends are authenticated
/// by the Ed25519 key in their TLS certificate.
///
/// The server admits only expected identities and limits each connection to 50 datagrams per
/// second. It closes a connection that keeps exceeding the limit with [VotorClose#FLOODING]. The
/// dialler and the server are thread-safe, and run their callbacks on event loops.
@NullMarked
package org.vexor.votor.transport;

import org.jspecify.annotations.NullMarked;
