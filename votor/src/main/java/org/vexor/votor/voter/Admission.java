package org.vexor.votor.voter;

import org.apiguardian.api.API;

/// The vote history's decision on whether a vote may be sent.
@API(status = API.Status.STABLE)
public enum Admission {
  /// The vote is consistent with all earlier ones, and has been recorded.
  ADMITTED,

  /// The same vote was cast before, so sending it again is harmless.
  REPEATED,

  /// The vote conflicts with an earlier one.
  CONTRADICTING,

  /// The vote's slot is at or below the last finalized slot, for which no more votes are allowed.
  TOO_OLD
}
