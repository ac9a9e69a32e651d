package org.vexor.tpu.leader;

import org.apiguardian.api.API;

/// A leader to send to, or to connect to in advance.
///
/// @param slot the slot for which it was selected
@API(status = API.Status.MAINTAINED)
public record PlannedLeader(long slot, LeaderContact contact) {}
