/// A router's handling of IP packets: [IpHeader] parses them, [Ipv4Fragmenter] splits them, and
/// [IcmpError] reports why one was dropped (RFC 791, 792, 1812, 4443, 8200).
///
/// No input makes the parser throw or read out of bounds. [IpHeader] and [ErrorLimit] belong to one
/// thread; the rest is stateless.
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.masque.ip.packet;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
