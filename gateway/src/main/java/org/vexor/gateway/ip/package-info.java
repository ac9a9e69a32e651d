/// Interfaces and addresses of IP tunnels on this host (CONNECT-IP).
///
/// ```
/// vexor tunnel ip:  IpTunnel ─▶ IpInterface ─▶ addresses, routes and MTU of a TUN interface
/// vexor proxy:      ProxyIp ─▶ IpGateway ─▶ a TUN interface, and what the kernel needs to forward,
///                                           told or, with IpEgress.NAT, done by HostNat
/// ```
///
/// Invariants: the main routing table is not modified; traffic that was routed into a tunnel is
/// carried or refused; every change to the host is undone at exit, or at the next start after a
/// kill. Entry types: [IpInterface], [IpGateway].
@NullMarked
package org.vexor.gateway.ip;

import org.jspecify.annotations.NullMarked;
