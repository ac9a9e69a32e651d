/// The TVU's receiving side: datagrams in, blocks out, in stages that are agents.
///
/// ```
///  SHARED     PacketPort -> SharedAgent: parse -> ShredFilter -> VerifyStage: ShredVerifier -> BlockAssembler -> BlockListener
///
///  DEDICATED  PacketPort -> ReceiveAgent: headers -> ShredFilter ==FrameQueue==> VerifyAgent: parse -> VerifyStage ...
///             one thread                                   | frames, retained |            another thread
///                                                          full: shed, counted
///
///  parallel   ReceiveAgent (N) ==by FEC set==> VerifyWorker (M) ==> AssembleAgent: VerifyStage ...
/// ```
///
/// Where somebody repairs, the verifying stage reports what is missing to a
/// [org.vexor.turbine.repair.RepairDesk], and takes what comes back as if it had been received;
/// only who passes shreds on is not shown it.
///
/// Each stage counts under a name what ends with it; the verified slots move the filter's
/// [SlotWindow] on. Invariant: datagrams received = refused + shed + unverified + the assembler's
/// fates + those queued or deferred by [BudgetedVerifier], at any time that no stage is inside a
/// call. Entry type: [TvuReceiver]; [WarmUp] before the first burst. Knows nothing of who sends
/// shreds, nor what becomes of blocks.
@NullMarked
package org.vexor.turbine.tvu;

import org.jspecify.annotations.NullMarked;
