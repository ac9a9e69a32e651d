/// Admission control for servers: address validation with Retry tokens, and limits on handshakes
/// and connections. Users configure [ConnectionLimits]; the endpoint calls an [AdmissionGate] on
/// each event loop, and the gates share one thread-safe [AdmissionControl].
///
/// - When the policy or the load requires a Retry, no state is kept for an unvalidated address.
/// - Each ticket is released exactly once, so the counts return to zero.
/// - A full table refuses new clients; it never evicts an entry that is still needed.
/// - Tokens are compared in constant time.
///
/// A refused Initial is dropped silently, because Netty cannot send a CONNECTION_CLOSE without a
/// connection. See RFC 9000 §8.1 and §17.2.5.
@NullMarked
@API(status = API.Status.MAINTAINED)
package org.vexor.quic.admission;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
