/// What the program adds to [org.vexor.tpu.landing]: its own place in the cluster, whose gossip and
/// turbine tell a client where leaders are and what is in their blocks, and reports.
///
/// Without RPC nobody knows the schedule: then a transaction goes to those whom the caller names as
/// leaders, or to all who vote, and what landed is told by blocks whose leader is known, or not at
/// all.
///
/// ```
/// ClusterLink: gossip's votes ----> GossipVoters --+
/// ClusterLink: gossip's addresses -----------------+-> Broadcast -> leaders or voters, by QUIC
/// the caller: who leads (may be nobody) -----------+       ^
/// ClusterLink: turbine's slots and whole blocks -----------+
/// ```
///
/// Entry types: [Broadcast], [ClusterLink].
@NullMarked
package org.vexor.serve.landing;

import org.jspecify.annotations.NullMarked;
