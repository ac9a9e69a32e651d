/// The proxy's connections to targets: connected UDP sockets, bound ports, TCP, or an upstream
/// proxy. Start with [TargetSockets].
///
/// A UDP socket lives on one packet loop. An HTTP/3 stream shares that loop; streams of TCP
/// connections reach it through bounded queues. Listeners are called on the loop that opened the
/// socket, and never after it is closed.
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.masque.proxy.outbound;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
