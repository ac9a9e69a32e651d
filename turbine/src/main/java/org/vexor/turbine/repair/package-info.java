/// The repair protocol: requesting missing shreds from peers, and serving those of a store.
///
/// ```
/// receiver ─ RepairPlan, every 20 ms ─▶ RepairDesk ─▶ RepairClient ─┬ ShredRequests: by index ─┬▶ WarmPeers
///          ◀─ shreds, whole blocks ──── RepairDesk ◀─ responses     └ BlockFetches: by id ─────┘
///
/// request ─▶ RepairServer: signature, ping handshake, rate limits ─▶ StoredBlocks ─▶ shreds, roots with proofs
/// ```
///
/// Invariants: rate limits hold per peer and in total, whatever is missing; live slots go first; a
/// response counts only with the nonce of its request, and is verified like any shred; an address
/// that has not answered a ping is sent only a ping, which is smaller than its request. Entry
/// types: [RepairClient], [RepairServer]. Source: agave core/src/repair.
@NullMarked
@API(status = API.Status.MAINTAINED)
package org.vexor.turbine.repair;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
