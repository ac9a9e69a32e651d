/// The receive pipeline of the transaction validation unit (TVU), from datagrams to blocks. Start
/// with [TvuReceiver], and run [WarmUp] before the first shreds arrive. There are three ways to
/// assign the stages to threads; `==>` is a queue between threads:
///
/// ```
///  SHARED     PacketPort -> parse -> ShredFilter -> ShredVerifier -> BlockAssembler -> BlockListener
///  DEDICATED  ReceiveAgent (headers, filter) ==ShredQueue==> VerifyAgent (verify, assemble)
///  parallel   N ReceiveAgents ==by FEC set==> M VerifyWorkers ==> AssembleAgent
/// ```
///
/// If repair is enabled, the receiver publishes what is missing to a
/// [org.vexor.turbine.repair.RepairQueues]. Repaired shreds are treated like received ones, but are
/// not retransmitted.
///
/// Every datagram is counted exactly once in [IntakeCounters]: as rejected by the parser or filter,
/// dropped under overload, failing verification, or under its outcome in the block assembler.
@NullMarked
package org.vexor.turbine.tvu;

import org.jspecify.annotations.NullMarked;
