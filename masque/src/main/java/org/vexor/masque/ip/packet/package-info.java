/// The IP packet processing that a router needs: [IpHeader] parses packets, [Ipv4Fragmenter] splits
/// them, and [IcmpError] reports why one was dropped (RFC 791, 792, 1812, 4443, 8200).
///
/// No input makes the parser throw or read out of bounds. [IpHeader] and [ErrorLimit] are not
/// thread-safe; the other types are stateless.
@NullMarked
package org.vexor.masque.ip.packet;

import org.jspecify.annotations.NullMarked;
