/// A [org.vexor.packet.PacketEngine] based on io_uring(7). It requires Linux 6.0, but no privileges
/// unless io_uring is restricted. Start with [UringEngine].
///
/// ```
///  ReceiveFramePool ──frames──▶ buffer ring ──▶ kernel ──completion──▶ handler
///  SendRing ──▶ BatchSender ──sendmmsg──▶ kernel
/// ```
///
/// Each port has one multishot recvmsg request. All ports share one io_uring and one buffer ring,
/// and a buffer's ID is its frame number. A completion is consumed before its handler runs, so an
/// exception loses no other datagram. Only the engine's thread calls io_uring_enter, and only to
/// wait or when there is work. Datagrams are sent directly from the send ring's memory.
@NullMarked
package org.vexor.packet.uring;

import org.jspecify.annotations.NullMarked;
