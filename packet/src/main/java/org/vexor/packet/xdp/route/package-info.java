/// Resolves destinations to header templates, from a snapshot of the kernel's routes and neighbors.
/// Start with [Destinations].
///
/// A datagram is sent through AF_XDP only if its route, source address, MAC address and MTU are all
/// known. A new snapshot invalidates all cache entries.
@NullMarked
package org.vexor.packet.xdp.route;

import org.jspecify.annotations.NullMarked;
