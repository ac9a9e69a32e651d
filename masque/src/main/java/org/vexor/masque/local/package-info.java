/// Local listeners that send applications' traffic through a MASQUE proxy: [UdpForwarder],
/// [SocksServer] and [TransparentProxy].
///
/// The numbers of TCP connections and UDP tunnels are limited. A UDP tunnel is closed when it is
/// idle, and may be evicted when the tunnel limit is reached. Every dropped datagram is counted,
/// and only the proxy resolves host names. Each local port is served by one event loop, while
/// replies arrive on the event loops of the MASQUE client.
@NullMarked
package org.vexor.masque.local;

import org.jspecify.annotations.NullMarked;
