/// The local end of IP tunnels, where packets enter and leave the host. Start with [IpPort], and
/// with [TunPort] for a TUN interface.
///
/// If all tunnels share an event loop, that loop reads the port if it can. Otherwise a
/// [PacketQueue] hands each packet to its tunnel's event loop. The queue copies the packet once
/// into pooled memory, or drops and counts it if the queue is full.
@NullMarked
package org.vexor.masque.ip.port;

import org.jspecify.annotations.NullMarked;
