/// Runs the modes of `vexor tunnel`: UDP forwarding, SOCKS, transparent mode and the VPN.
///
/// Start with [TunnelRunner], which owns a [TunnelMode] and its status rows on the caller's thread.
/// [TunnelEvents] is also called from the client's event loops.
@NullMarked
package org.vexor.gateway.tunnel;

import org.jspecify.annotations.NullMarked;
