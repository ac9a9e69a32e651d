/// Alpenglow voting in a localnet. [ValidatorSet] is the validator set, and [Voters] runs one voter
/// per node: [QuicVoters] over QUIC on their own threads, or [DirectVoters] in memory on the
/// caller's thread. [FooterCollector] collects each node's certificates for its block footers.
///
/// A node votes only on the blocks and messages that it has received itself, so partitions affect
/// it as on a real cluster.
@NullMarked
package org.vexor.localnet.votes;

import org.jspecify.annotations.NullMarked;
