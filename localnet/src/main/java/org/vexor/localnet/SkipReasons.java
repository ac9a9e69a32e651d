package org.vexor.localnet;

/// Explains skipped slots in reports.
record SkipReasons(Cluster cluster, FaultSchedule faults) implements SlotTracker.PassedOver {
  @Override
  public long unavailable() {
    FaultSchedule.State state = faults.state();
    long balance = 0;
    for (Cluster.Member member : cluster.members()) {
      if (!faults.isGone(member.number())) {
        balance +=
            (state.apart() >> member.number() & 1) != 0 ? member.lamports() : -member.lamports();
      }
    }
    return state.gone() | (balance > 0 ? ~state.apart() : state.apart());
  }

  @Override
  public int leaderOf(long slot) {
    return cluster.leaderOf(slot);
  }

  @Override
  public String why(long slot, boolean isMade) {
    int leader = cluster.leaderOf(slot);
    if (faults.isGone(leader)) {
      return "its leader is down";
    }
    if ((faults.state().apart() >> leader & 1) != 0) {
      return "its leader is partitioned";
    }
    return isMade ? "its block arrived too late" : "its leader was not ready in time";
  }
}
