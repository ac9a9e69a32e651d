package org.vexor.tpu.leader;

/// A leader to send to, or to connect to in advance.
///
/// @param slot the slot for which it was selected
public record PlannedLeader(long slot, LeaderContact contact) {}
