/// Backend selection with fallback: AF_XDP, then io_uring, recvmmsg and `DatagramChannel`. The
/// entry point is [PacketEngines].
///
/// Automatic selection opens the first backend that works. If a backend is requested explicitly, no
/// other is selected in its place; recvmmsg and `DatagramChannel` both count as the UDP backend.
/// AF_XDP is not used if the choice of its interface is ambiguous. The result can be predicted
/// without opening an engine ([Prospect]).
@NullMarked
package org.vexor.packet.select;

import org.jspecify.annotations.NullMarked;
