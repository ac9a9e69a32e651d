/// Local listeners ("fronts") that send applications' traffic through a MASQUE proxy: [UdpFront],
/// [SocksFront] and [TransparentFront].
///
/// The number of TCP connections is limited. UDP tunnels are closed when idle, and evicted when
/// their table is full. Every drop is counted, and only the proxy resolves host names. Each local
/// port is served by one event loop, while replies arrive on the event loops of the MASQUE client.
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.masque.front;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
