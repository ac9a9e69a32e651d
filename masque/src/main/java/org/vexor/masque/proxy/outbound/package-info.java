/// The proxy's outbound side: UDP sockets connected to targets, public UDP ports for clients (bound
/// UDP), TCP connections, and tunnels through an upstream proxy. Start with [TargetSockets].
///
/// Each UDP socket runs on one packet event loop. An HTTP/3 stream runs on the same loop as its
/// socket, while HTTP/2 and HTTP/1.1 streams reach their socket through bounded queues. Listeners
/// are called on the event loop that opened the socket, and never after the socket is closed.
@NullMarked
package org.vexor.masque.proxy.outbound;

import org.jspecify.annotations.NullMarked;
