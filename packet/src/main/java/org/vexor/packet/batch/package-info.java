/// A [org.vexor.packet.PacketEngine] based on recvmmsg(2) and sendmmsg(2). It requires Linux, but
/// no privileges. Start with [BatchEngine].
///
/// ```
///  kernel ──recvmmsg (Receiver)──▶ receive buffers from a pool ──▶ handler
///  a port's send queue ──sendmmsg (BatchSender)──▶ kernel
/// ```
///
/// If a handler retains a receive buffer for later use, a free one from the pool replaces it.
/// Datagrams are sent directly from the memory of the send queue.
///
/// The ports are read in turn, one batch at a time. If a handler throws, the next `doWork` delivers
/// the rest of the current batch.
@NullMarked
package org.vexor.packet.batch;

import org.jspecify.annotations.NullMarked;
