/// Votor's QUIC transport, compatible with agave-votor-transport. Connections are one-way and carry
/// only datagrams, from a [VotorDialler] to a [VotorServer]. Both ends are authenticated by the
/// Ed25519 key in their TLS certificate.
///
/// The server admits only expected identities and limits each connection to 50 datagrams per
/// second; sustained excess closes it with a [VotorClose] code. Both classes are thread-safe, and
/// run their callbacks on event loops.
@NullMarked
@API(status = API.Status.MAINTAINED)
package org.vexor.votor.transport;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
