/// Sends Tower votes to the leaders, with double-vote protection. Alpenglow clusters do not accept
/// them; see `org.vexor.votor`.
///
/// ```
/// TowerSync ─▶ VoteSender ─▶ VoteGate (VoteGuard: on disk) ─▶ VoteTransports ┬▶ UDP to tpu_vote
///                                                                      ├▶ QUIC to tpu_vote_quic
///                                                                      └▶ gossip
/// ```
///
/// The caller supplies the content of a vote, which is not validated against any chain. With a
/// [VoteGuard], no vote is sent before its slot is on disk, and a recorded slot is never voted for
/// again, even after a crash. Entry types: [VoteSender], [VoteGuard].
@NullMarked
package org.vexor.tpu.vote;

import org.jspecify.annotations.NullMarked;
