package org.vexor.solana.vote;

import org.vexor.solana.Pubkey;

/// The result of parsing a transaction as a vote.
public sealed interface VoteParseResult {
  /// A vote for `voteAccount`. Its signatures have not been verified.
  record Vote(Pubkey voteAccount, Pubkey authorizedVoter, VoteInstruction.Vote vote)
      implements VoteParseResult {}

  /// A transaction that is not a simple vote.
  record NotAVote() implements VoteParseResult {}

  /// A simple vote whose instruction is unsupported or malformed.
  record Refused(VoteRefusal reason) implements VoteParseResult {}
}
