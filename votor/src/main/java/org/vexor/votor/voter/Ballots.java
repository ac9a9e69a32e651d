package org.vexor.votor.voter;

import org.apiguardian.api.API;
import org.vexor.solana.certificate.Vote;

/// Signs and sends votes after they have been recorded in the vote history.
@FunctionalInterface
@API(status = API.Status.MAINTAINED)
public interface Ballots {
  /// Signs and sends a vote. Called once per vote, on the [Voter]'s thread.
  void cast(Vote vote);
}
