/// Thousands of connected UDP sockets on one engine's thread, as a relay needs for its targets.
/// Linux only. Start with [ConnectedEngine] and [ConnectedSockets].
///
/// ```
///                         ┌ ports: the delegate engine (io_uring, recvmmsg)
/// ConnectedEngine.doWork ─┤
///                         └ ConnectedSockets ─epoll─▶ ready sockets ─recvmmsg (GRO)─▶ PeerHandler
///
///   ConnectedSocket.send ──copy──▶ staging ─flush─▶ sendmmsg (GSO)
/// ```
///
/// A [org.vexor.packet.PacketPort] has its own buffers and is polled in every duty cycle, which
/// suits a few ports. These sockets share their buffers, so an idle one needs very little memory.
/// They always use the kernel's stack, even if AF_XDP serves the engine's ports.
///
/// Every staged datagram is sent or counted as dropped before `flush` returns. Datagrams are never
/// fragmented (DF).
@NullMarked
@API(status = API.Status.MAINTAINED)
package org.vexor.packet.connected;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
