/// The host side of IP tunnels. Start with [IpPort], and [TunPort] for a TUN interface.
///
/// If all tunnels share an event loop, that loop reads the port. Otherwise a [PacketQueue] copies
/// each packet once into pooled memory, and counts those that do not fit.
@NullMarked
@API(status = API.Status.MAINTAINED)
package org.vexor.masque.ip.port;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
