package org.vexor.turbine.verify;

import java.util.Optional;
import org.apiguardian.api.API;
import org.vexor.solana.Pubkey;
import org.vexor.solana.cluster.LeaderSchedule;

/// A leader schedule lookup.
@FunctionalInterface
@API(status = API.Status.STABLE)
public interface SlotLeaders {
  /// Writes the 32-byte public key of the slot's leader to the start of `target`.
  ///
  /// @return false if the leader is unknown; `target` is then undefined
  boolean leader(long slot, byte[] target);

  /// Returns a lookup in which every slot has the same leader.
  static SlotLeaders always(Pubkey leader) {
    return (slot, target) -> {
      leader.copyTo(target, 0);
      return true;
    };
  }

  /// Adapts a leader schedule. Slots outside it have no known leader.
  static SlotLeaders of(LeaderSchedule schedule) {
    return (slot, target) -> {
      Optional<Pubkey> leader = schedule.leader(slot);
      leader.ifPresent(key -> key.copyTo(target, 0));
      return leader.isPresent();
    };
  }
}
