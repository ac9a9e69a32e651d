/// Alpenglow voting in a localnet. [Electorate] is the validator set, and [Electors] runs one voter
/// per node: [QuicElectors] over QUIC on their own threads, or [DirectElectors] in memory on the
/// caller's thread. [Verdicts] collects each node's certificates for its block footers.
///
/// A node votes only on the blocks and messages that it has received itself, so partitions affect
/// it as on a real cluster.
@NullMarked
package org.vexor.localnet.votes;

import org.jspecify.annotations.NullMarked;
