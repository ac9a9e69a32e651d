package org.vexor.tpu.vote;

import java.util.List;
import java.util.Optional;
import org.vexor.solana.Signature;
import org.vexor.tpu.leader.LeaderProblem;

/// The result of [VoteSender#send].
public sealed interface VoteOutcome {
  /// The vote was recorded and sent.
  ///
  /// @param deliveries one for each leader and transport
  /// @param gossiped whether it was published in gossip
  record Sent(Signature signature, long slot, List<VoteDelivery> deliveries, boolean gossiped)
      implements VoteOutcome {
    public Sent {
      deliveries = List.copyOf(deliveries);
    }
  }

  /// Double-vote protection refused the vote, and nothing was sent.
  ///
  /// @param reason the reason for the refusal
  /// @param last the most recently recorded vote
  record Refused(GuardVerdict reason, Optional<LastVote> last) implements VoteOutcome {}

  /// No leader with a usable address is known, and gossip is not enabled. The vote was not
  /// recorded, and may be sent again.
  ///
  /// @param troubles the problems, such as a missing leader schedule, that may explain why no
  ///   leader is known
  record NobodyKnown(List<LeaderProblem> troubles) implements VoteOutcome {
    public NobodyKnown {
      troubles = List.copyOf(troubles);
    }
  }
}
