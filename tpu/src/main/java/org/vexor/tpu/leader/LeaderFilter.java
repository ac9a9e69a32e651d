package org.vexor.tpu.leader;

import org.apiguardian.api.API;
import org.vexor.solana.Pubkey;

/// Decides which leaders may receive transactions. It is called on event loops before each write,
/// so it must be thread-safe and must not block or throw. Its result may change over time.
@FunctionalInterface
@API(status = API.Status.STABLE)
public interface LeaderFilter {
  /// Allows every leader.
  LeaderFilter ALL = _ -> true;

  /// Returns whether the leader with this identity may receive transactions.
  boolean allows(Pubkey leader);
}
