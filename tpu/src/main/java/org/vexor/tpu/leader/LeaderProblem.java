package org.vexor.tpu.leader;

import org.vexor.solana.Pubkey;

/// A problem, such as missing information or a failing RPC node, that affects a [LeaderPlan].
/// `toString` describes it for the log.
public sealed interface LeaderProblem {
  /// No source has reported a slot yet.
  record NoSlot() implements LeaderProblem {
    @Override
    public String toString() {
      return "the current slot is not known yet from shreds or RPC";
    }
  }

  /// No source has reported a new slot for `ageNs`: the cluster has stalled, or the sources have
  /// failed.
  record Coasting(long ageNs) implements LeaderProblem {
    @Override
    public String toString() {
      return "no new slot for %d ms from shreds or RPC".formatted(ageNs / 1_000_000);
    }
  }

  /// Requests to an RPC node fail, or the node lags behind.
  ///
  /// @param reason a description of the failure or the lag
  record NoAnswer(String reason) implements LeaderProblem {
    @Override
    public String toString() {
      return "RPC request failed: " + reason;
    }
  }

  /// The WebSocket slot subscription has failed.
  ///
  /// @param reason a description of the failure
  record NoFeed(String reason) implements LeaderProblem {
    @Override
    public String toString() {
      return "the slot subscription failed, polling instead: " + reason;
    }
  }

  /// The leader of a slot is unknown.
  record NoSchedule(long slot) implements LeaderProblem {
    @Override
    public String toString() {
      return "no leader schedule covers slot " + slot;
    }
  }

  /// A leader has no known address.
  record NoAddress(Pubkey leader, long slot) implements LeaderProblem {
    @Override
    public String toString() {
      return "leader " + leader + " of slot " + slot + " has no known TPU address";
    }
  }
}
