/// Connects a node to its cluster: gossip membership, and leader schedules, stakes and validator
/// sets from RPC.
///
/// [ClusterStartup] queries the entrypoints and produces the [JoinPlan] of a [Membership].
/// [EpochFollower] polls RPC on its own thread, so a leader lookup never blocks, and an RPC outage
/// affects only future epochs.
@NullMarked
package org.vexor.runtime.cluster;

import org.jspecify.annotations.NullMarked;
