package org.vexor.localnet;

/// Explains skipped slots in reports.
record SkipReasons(Cluster cluster, FaultSchedule faults) implements SlotTracker.SkipExplainer {
  @Override
  public long unavailable() {
    FaultSchedule.State state = faults.state();
    long balance = 0;
    for (Cluster.Member member : cluster.members()) {
      if (!faults.isDown(member.number())) {
        balance +=
            (state.partitioned() >> member.number() & 1) != 0
                ? member.lamports()
                : -member.lamports();
      }
    }
    return state.down() | (balance > 0 ? ~state.partitioned() : state.partitioned());
  }

  @Override
  public int leaderOf(long slot) {
    return cluster.leaderOf(slot);
  }

  @Override
  public String reason(long slot, boolean isProduced) {
    int leader = cluster.leaderOf(slot);
    if (faults.isDown(leader)) {
      return "its leader is down";
    }
    if ((faults.state().partitioned() >> leader & 1) != 0) {
      return "its leader is partitioned";
    }
    return faults
        .withheldReason(slot)
        .orElse(isProduced ? "its block arrived too late" : "its leader was not ready in time");
  }
}
