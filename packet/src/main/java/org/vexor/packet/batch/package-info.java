/// A [org.vexor.packet.PacketEngine] based on recvmmsg(2) and sendmmsg(2). It requires Linux, but
/// no privileges. Start with [BatchEngine].
///
/// ```
///  pool of receive buffers ──▶ Receiver ──recvmmsg──▶ handler
///  a port's send queue ──▶ BatchSender ──sendmmsg──▶ kernel
/// ```
///
/// If a handler retains a receive buffer for later use, a free one from the pool replaces it.
/// Datagrams are sent directly from the memory of the send queue.
///
/// All ports share one receive batch. If a handler throws, the next `doWork` delivers the rest of
/// the batch.
@NullMarked
@API(status = API.Status.MAINTAINED)
package org.vexor.packet.batch;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
