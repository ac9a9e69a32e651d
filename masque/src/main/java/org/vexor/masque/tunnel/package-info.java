/// Packet engines that send through a MASQUE proxy, so that any user of a
/// [org.vexor.packet.PacketPort] can be tunneled unchanged.
///
/// ```
/// user ─▶ TunnelPort ─ flush ─▶ TunnelTable: a tunnel per destination ─▶ UdpTunnel ─▶ proxy ─▶ destination
///      ◀── doWork ─── ReceiveQueue: a bounded ring ◀── the client's event loops ◀─────────────┘
/// ```
///
/// A [TunnelEngine] opens a tunnel for the first datagram to a destination, and closes it after an
/// idle timeout. Only destinations with an open tunnel can send datagrams back, and they see the
/// proxy's address as the sender.
///
/// A [BoundEngine] has one tunnel per port. Its ports are public ports of the proxy, to which any
/// peer can send.
///
/// Sending and receiving never block the engine's thread or the client's event loops. If a queue is
/// full, the datagram is dropped and counted. The only allocation per datagram is the pooled buffer
/// that is passed to the client.
@NullMarked
package org.vexor.masque.tunnel;

import org.jspecify.annotations.NullMarked;
