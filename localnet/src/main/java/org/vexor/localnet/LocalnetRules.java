package org.vexor.localnet;

import java.util.List;

/// The protocol features and faults of a localnet.
///
/// @param consensus the consensus protocol
/// @param keepsAccounts whether transactions are executed and must pay fees; otherwise every valid
///   one is included
/// @param byTree whether shreds propagate through the turbine tree; otherwise the leader sends them
///   to every node
/// @param repairs whether nodes request missing shreds, as they always do with faults; they always
///   serve repair
/// @param faults the faults to inject; requires [Consensus#ALPENGLOW]
/// @param leaderFaults the aborted blocks and parent changes; requires [Consensus#ALPENGLOW]
public record LocalnetRules(
    Consensus consensus,
    boolean keepsAccounts,
    boolean byTree,
    boolean repairs,
    List<Fault> faults,
    LeaderFaults leaderFaults) {
  /// Tower, no accounts, no faults.
  public static final LocalnetRules DEFAULT =
      new LocalnetRules(Consensus.TOWER, false, false, false, List.of(), LeaderFaults.NONE);

  /// @throws IllegalArgumentException for faults with Tower, or repair without the tree
  public LocalnetRules {
    faults = List.copyOf(faults);
    if (!faults.isEmpty() && consensus == Consensus.TOWER) {
      throw new IllegalArgumentException("faults need " + Consensus.ALPENGLOW + ", got " + faults);
    }
    if (!leaderFaults.equals(LeaderFaults.NONE) && consensus == Consensus.TOWER) {
      throw new IllegalArgumentException(leaderFaults + " needs " + Consensus.ALPENGLOW);
    }
    if (repairs && !byTree) {
      throw new IllegalArgumentException("repair requires the turbine tree");
    }
  }

  public LocalnetRules withConsensus(Consensus other) {
    return new LocalnetRules(other, keepsAccounts, byTree, repairs, faults, leaderFaults);
  }

  public LocalnetRules withAccounts() {
    return new LocalnetRules(consensus, true, byTree, repairs, faults, leaderFaults);
  }

  public LocalnetRules withFaults(List<Fault> others) {
    return new LocalnetRules(consensus, keepsAccounts, byTree, repairs, others, leaderFaults);
  }

  public LocalnetRules withLeaderFaults(LeaderFaults others) {
    return new LocalnetRules(consensus, keepsAccounts, byTree, repairs, faults, others);
  }

  public LocalnetRules withTree() {
    return new LocalnetRules(consensus, keepsAccounts, true, repairs, faults, leaderFaults);
  }

  /// Returns a copy with the turbine tree and repair enabled.
  public LocalnetRules withRepair() {
    return new LocalnetRules(consensus, keepsAccounts, true, true, faults, leaderFaults);
  }
}
