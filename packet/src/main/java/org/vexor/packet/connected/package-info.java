/// Serves thousands of connected UDP sockets on the thread of one packet engine, for example for a
/// UDP proxy that opens one socket per destination. Linux only. Start with [ConnectedEngine] and
/// [ConnectedSockets].
///
/// ```
///                         ┌ ports: the delegate engine (io_uring, recvmmsg)
/// ConnectedEngine.doWork ─┤
///                         └ ConnectedSockets ─epoll─▶ ready sockets ─recvmmsg (GRO)─▶ PeerHandler
///
///   ConnectedSocket.send ──copy──▶ shared send buffer ─flush─▶ sendmmsg (GSO)
/// ```
///
/// A [org.vexor.packet.PacketPort] has its own buffers and is polled in every call of `doWork`,
/// which suits a few ports. Connected sockets share their buffers, so an idle one needs very little
/// memory. They always use the kernel's stack, even if AF_XDP serves the engine's ports.
///
/// Every datagram in the send buffer is sent or counted as dropped before `flush` returns.
/// Datagrams are never fragmented, because the Don't Fragment bit is set.
@NullMarked
package org.vexor.packet.connected;

import org.jspecify.annotations.NullMarked;
