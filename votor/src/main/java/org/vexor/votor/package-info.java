/// Alpenglow's Votor protocol as in Agave 4.5, for a listening or voting node. The entry points are
/// [VotorNode], [VotorSetup] and [VotorListener], or [VotorAgent] for simulations.
///
/// ```
/// VotorNode (thread, QUIC)          or a simulation, in its own time
///   └ VotorAgent ◀─ datagrams, complete blocks, certificates of footers
///       ├ message ─▶ pool ─▶ events ─▶ voter ─▶ votes ─▶ signed ─▶ all peers
///       └ VotorListener: finality, certificates, parents, votes, rejections
/// ```
///
/// A voter in a test cluster:
///
/// ```java
/// RankMap ranks = RankMap.rank(0, validators); // vote account, identity, BLS key, stake of each
/// VotorSetup setup =
///     VotorSetup.listener(identity.publicKey(), shredVersion, _ -> Optional.of(ranks), genesis)
///         .withVoter(BlsSecretKey.derive(voter), VoteHistory.inMemory());
/// VotorNode node = VotorNode.start(loops, bindAddress, identity, setup, listener);
/// node.peers(Map.of(otherIdentity, otherAddress));
/// node.blockComplete(new BlockRef(1, blockId), genesis); // listener.finalized follows
/// ```
///
/// An agent is confined to one thread and never blocks on the network.
@NullMarked
@API(status = API.Status.MAINTAINED)
package org.vexor.votor;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
