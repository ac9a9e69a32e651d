/// A cluster in one process, on loopback. The entry point is [Localnet]; it prints nothing.
///
/// Each validator is a [org.vexor.runtime.VexorNode], which provides gossip, TVU, retransmit,
/// repair, finality and a ledger. This package adds what a node lacks to be a validator:
///
/// ```
///  ClientAgent --QUIC--> TpuPorts -> Intake -> Leaders -> BroadcastStage
///                                                 ^             | FaultyNetwork
///                                    parent ready |             v
///                                              voters <--- VexorNodes -> SlotTracker -> listener
/// ```
///
/// With Alpenglow, `WindowLeaders` produce a window when votor reports its parent. With Tower,
/// `LeaderAgent` follows the clock and votes are transactions. One thread and one bank serve all
/// leaders.
///
/// Invariants: a node notices a fault only by missing packets; no slot is produced twice; every
/// shred between validators is counted as received or dropped; a block is complete on a node only
/// if it equals the leader's. With embedded nodes, an in-memory network and a simulated clock, a
/// run is deterministic.
@NullMarked
package org.vexor.localnet;

import org.jspecify.annotations.NullMarked;
