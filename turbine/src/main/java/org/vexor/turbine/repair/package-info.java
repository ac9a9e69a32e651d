/// The repair protocol: [RepairClient] requests missing shreds from peers, and [RepairServer]
/// serves stored shreds to them. Source: Agave, core/src/repair.
///
/// ```
/// receiver ─ RepairPlan, every 20 ms ─▶ RepairQueues ─▶ RepairClient ─┬ ShredRequests: by index ─┬▶ WarmPeers
///          ◀─ shreds, whole blocks ──── RepairQueues ◀─ responses     └ BlockFetches: by id ─────┘
///
/// request ─▶ RepairServer: signature, ping handshake, rate limits ─▶ StoredBlocks ─▶ shreds, roots with proofs
/// ```
///
/// Invariants:
///
/// - The rate limits per peer and in total hold, however many shreds are missing.
/// - Shreds of current slots are requested before those of older slots.
/// - A response is accepted only with the nonce of its request, and is verified like any shred.
/// - An address that has not answered a ping is sent only a ping, which is smaller than the
///   request.
@NullMarked
package org.vexor.turbine.repair;

import org.jspecify.annotations.NullMarked;
