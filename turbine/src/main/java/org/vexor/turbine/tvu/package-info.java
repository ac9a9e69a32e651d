/// The receive pipeline of the TVU, from datagrams to blocks. Start with [TvuReceiver], and run
/// [WarmUp] before the first burst.
///
/// ```
///  SHARED     PacketPort -> parse -> ShredFilter -> ShredVerifier -> BlockAssembler -> BlockListener
///  DEDICATED  ReceiveAgent (headers, filter) ==FrameQueue==> VerifyAgent (verify, assemble)
///  parallel   ReceiveAgent (N) ==by FEC set==> VerifyWorker (M) ==> AssembleAgent
/// ```
///
/// With repair, the verifying stage publishes what is missing to a
/// [org.vexor.turbine.repair.RepairDesk]. Repaired shreds are treated like received ones, but are
/// not retransmitted.
///
/// Every datagram is counted exactly once in [IntakeCounters]: as rejected, shed, unverified, or
/// under a fate of the assembler.
@NullMarked
@API(status = API.Status.MAINTAINED)
package org.vexor.turbine.tvu;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
