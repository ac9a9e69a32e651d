/// Routes the node's outgoing traffic directly or through a proxy, according to a policy. Entry
/// type: [Egress], which provides QUIC paths to the leaders and an engine for gossip; [VotePorts]
/// sends UDP votes.
///
/// Without a proxy only direct ports are opened. If the proxy is required, nothing bypasses it.
@NullMarked
package org.vexor.runtime.route;

import org.jspecify.annotations.NullMarked;
