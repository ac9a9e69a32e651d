/// Selects the leaders to send to, from the current slot, the leader schedule and their addresses.
///
/// ```
/// shreds, RPC ─▶ SlotClock ──────────────────────────┐
/// RPC ─▶ ScheduleRefresher ─▶ LeaderScheduleCache ───┼─▶ LeaderTracker ─▶ LeaderPlan
/// gossip, RPC ─▶ LeaderContacts ─────────────────────┘
/// ```
///
/// A slot estimate has a lower and an upper bound, which move apart while no source reports a new
/// slot. A [LeaderPlan] uses whatever is still known, and lists what is missing. Times are
/// nanoseconds of one monotonic clock. Only [ScheduleRefresher], [RpcFollower] and opening a
/// [LeaderList] block. A [LeaderFilter] restricts the leaders. Entry type: [LeaderTracker].
@NullMarked
package org.vexor.tpu.leader;

import org.jspecify.annotations.NullMarked;
