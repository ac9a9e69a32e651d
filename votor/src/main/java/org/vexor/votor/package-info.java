/// Votor, the voting protocol of Solana's Alpenglow consensus, as in Agave 4.5. A node can vote, or
/// only follow the votes of others. The entry points are [VotorNode], [VotorSetup] and
/// [VotorListener].
///
/// A [VotorNode] runs a [VotorAgent] on a thread and connects it to its peers over QUIC. A
/// simulation can instead drive the agent directly, with its own clock and network. The agent takes
/// datagrams, complete blocks, and certificates from block footers. It adds votes and certificates
/// to a pool, whose events make it sign and broadcast its own votes. It reports finality,
/// certificates, valid parent blocks, votes and rejected messages to the [VotorListener].
///
/// A voting node in a test cluster:
///
/// ```java
/// RankMap ranks = RankMap.rank(0, validators); // the validator set of epoch 0
/// VotorSetup setup =
///     VotorSetup.listener(identity.publicKey(), shredVersion, _ -> Optional.of(ranks), genesis)
///         .withVoter(BlsSecretKey.derive(voter), VoteHistory.inMemory());
/// VotorNode node = VotorNode.start(loops, bindAddress, identity, setup, listener);
/// node.peers(Map.of(otherIdentity, otherAddress));
/// node.blockComplete(new BlockRef(1, blockId), genesis); // leads to listener.finalized
/// ```
///
/// An agent is confined to one thread and never blocks on the network.
@NullMarked
package org.vexor.votor;

import org.jspecify.annotations.NullMarked;
