/// Votor as `vexor run` listens to it: who votes, how late, and who is silent.
///
/// ```
/// peers ─ QUIC ─▶ VotorNode ─▶ VotorWatch ─▶ FinalityTracker (certificates)
///                                 └ VoterTable ─▶ VotorRow
/// ```
///
/// A node without stake hears certificates and votes of those validators alone whose operators name
/// it. Invariant: a vote is its sender's, as the connection proves, before its signature was read.
/// Entry types: [VotorWatch], [VotorRow].
@NullMarked
package org.vexor.node.votor;

import org.jspecify.annotations.NullMarked;
