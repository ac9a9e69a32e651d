/// Admission control for servers: address validation with Retry tokens, and limits on handshakes
/// and connections. Users configure [ConnectionLimits]; the endpoint calls an [AdmissionGate] on
/// each event loop, and the gates share one thread-safe [AdmissionControl].
///
/// - When the policy or the load requires a Retry, no state is kept for an unvalidated address.
/// - Each admitted connection holds a ticket that counts against the limits. The ticket is released
///   exactly once, so the counts return to zero.
/// - When the table of used tokens or of rate-limited addresses is full, clients that need a new
///   entry in it are refused. An entry that is still needed is never evicted.
/// - Tokens are compared in constant time.
///
/// If a client cannot be admitted, its Initial packet is answered with a Retry. If the packet
/// already carries a token from this server, it is dropped silently instead, because Netty cannot
/// send a CONNECTION_CLOSE without a connection. See RFC 9000 §8.1 and §17.2.5.
@NullMarked
package org.vexor.quic.admission;

import org.jspecify.annotations.NullMarked;
