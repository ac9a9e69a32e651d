package org.vexor.votor.voter;

import org.vexor.solana.certificate.Vote;

/// Signs and sends votes after they have been recorded in the vote history.
@FunctionalInterface
public interface Ballots {
  /// Signs and sends a vote. Called once per vote, on the [Voter]'s thread.
  void cast(Vote vote);
}
