package org.vexor.localnet;

import java.util.List;

/// How the blocks of a localnet come about.
///
/// @param consensus how nodes agree
/// @param keepsAccounts whether accounts have balances, so that a transaction needs somebody who
///   pays for it; else every transaction goes into a block
/// @param byTree whether shreds go by turbine's tree, from node to node; else each leader sends to
///   all
/// @param repairs whether nodes request missing shreds; with faults they always do. They always
///   serve repair
/// @param faults what goes wrong on purpose; with [Consensus#ALPENGLOW] only
public record LocalnetRules(
    Consensus consensus,
    boolean keepsAccounts,
    boolean byTree,
    boolean repairs,
    List<Fault> faults) {
  /// Tower, no accounts, no faults.
  public static final LocalnetRules DEFAULT =
      new LocalnetRules(Consensus.TOWER, false, false, false, List.of());

  /// Copies the list.
  public LocalnetRules {
    faults = List.copyOf(faults);
    if (!faults.isEmpty() && consensus == Consensus.TOWER) {
      throw new IllegalArgumentException("faults need " + Consensus.ALPENGLOW + ", got " + faults);
    }
    if (repairs && !byTree) {
      throw new IllegalArgumentException("repair requires the turbine tree");
    }
  }

  public LocalnetRules withConsensus(Consensus other) {
    return new LocalnetRules(other, keepsAccounts, byTree, repairs, faults);
  }

  public LocalnetRules withAccounts() {
    return new LocalnetRules(consensus, true, byTree, repairs, faults);
  }

  public LocalnetRules withFaults(List<Fault> others) {
    return new LocalnetRules(consensus, keepsAccounts, byTree, repairs, others);
  }

  public LocalnetRules withTree() {
    return new LocalnetRules(consensus, keepsAccounts, true, repairs, faults);
  }

  /// By the tree, and by repair.
  public LocalnetRules withRepair() {
    return new LocalnetRules(consensus, keepsAccounts, true, true, faults);
  }
}
