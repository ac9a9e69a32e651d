/// Local listeners ("fronts") that send applications' traffic through a proxy: [UdpFront],
/// [SocksFront] and [TransparentFront].
///
/// TCP connections are limited, and UDP tunnels are closed when idle or evicted when their table is
/// full. Every drop is counted, and only the proxy resolves names. Each port lives on one event
/// loop; replies arrive on the client's.
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.masque.front;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
