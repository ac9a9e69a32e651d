/// The host configuration of IP tunnels (CONNECT-IP). Start with [IpInterface] for the client,
/// which works on a thread of its own, and [IpGateway] for the proxy.
///
/// A client never modifies the main routing table, and traffic that was routed into its tunnel is
/// carried or blocked. Every change to the host is undone at exit, or at the next start after a
/// kill.
@NullMarked
package org.vexor.gateway.ip;

import org.jspecify.annotations.NullMarked;
