/// A [org.vexor.packet.PacketEngine] based on recvmmsg(2) and sendmmsg(2). It requires Linux, but
/// no privileges. Start with [BatchEngine].
///
/// ```
///  FrameLedger ──frames──▶ Receiver ──recvmmsg──▶ handler      a retained frame is replaced by a free one
///  SendRing ──▶ BatchSender ──sendmmsg──▶ kernel               directly from the ring's memory
/// ```
///
/// All ports share one receive batch. If a handler throws, the next `doWork` delivers the rest of
/// the batch.
@NullMarked
@API(status = API.Status.MAINTAINED)
package org.vexor.packet.batch;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
