/// Selects the leaders to send to, from the current slot, the leader schedule and their addresses.
///
/// ```
/// shreds, RPC ─▶ SlotClock ──────────────────────────┐
/// ScheduleSource ─▶ ScheduleKeeper ─▶ ScheduleBook ──┼─▶ LeaderTracker ─▶ LeaderPlan
/// gossip, RPC ─▶ LeaderContacts ─────────────────────┘
/// ```
///
/// A slot estimate carries its uncertainty, which grows while no source confirms it. A plan uses
/// whatever is still known, and lists what is missing. Times are nanoseconds of one monotonic
/// clock. Only [ScheduleKeeper] and [RpcFollower] block. Entry type: [LeaderTracker].
@NullMarked
@API(status = API.Status.MAINTAINED)
package org.vexor.tpu.leader;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
