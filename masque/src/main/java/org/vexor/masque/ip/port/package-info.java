/// The host side of IP tunnels. Start with [IpPort], and [TunPort] for a TUN interface.
///
/// If all tunnels share an event loop, that loop reads the port. Otherwise a [PacketQueue] hands
/// each packet to its tunnel's event loop: it copies the packet once into pooled memory, or drops
/// and counts it if the queue is full.
@NullMarked
@API(status = API.Status.MAINTAINED)
package org.vexor.masque.ip.port;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
