/// The parts of CONNECT-IP (RFC 9484) that client and proxy share. [IpCapsule] assigns addresses
/// and advertises routes, and [IpRules] filters packets against them (BCP 38).
///
/// A malformed capsule aborts only its stream. An address is represented as two longs, the upper
/// and lower half of its IPv6 or IPv4-mapped form. The records are immutable; [IpFlow] and
/// [Ipv6MtuCheck] are confined to the stream's event loop.
@NullMarked
package org.vexor.masque.ip;

import org.jspecify.annotations.NullMarked;
