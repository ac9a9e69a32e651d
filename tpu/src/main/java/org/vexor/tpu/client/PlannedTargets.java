package org.vexor.tpu.client;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.vexor.tpu.leader.LeaderPlan;
import org.vexor.tpu.leader.LeaderTracker;
import org.vexor.tpu.leader.PlannedLeader;
import org.vexor.tpu.send.LeaderSource;
import org.vexor.tpu.send.TpuTarget;
import org.vexor.tpu.send.TransactionSender;

/// Supplies the TPU addresses of the leaders that `tracker` currently selects. Thread-safe.
///
/// @param clockNs the monotonic time source of the tracker's slot clock
public record PlannedTargets(LeaderTracker tracker, LongSupplier clockNs) implements LeaderSource {
  @Override
  public List<TpuTarget> leaders() {
    return of(tracker.plan(clockNs.getAsLong()).targets());
  }

  @Override
  public boolean allows(TpuTarget target) {
    return tracker.allows(target.identity(), target.address());
  }

  @Override
  public boolean isWaiting() {
    return tracker.isWaitingForAllowedLeader(clockNs.getAsLong());
  }

  /// Returns the targets of those leaders that have a TPU address.
  public static List<TpuTarget> of(List<PlannedLeader> leaders) {
    List<TpuTarget> targets = new ArrayList<>(leaders.size());
    for (PlannedLeader leader : leaders) {
      leader
          .contact()
          .tpu()
          .ifPresent(tpu -> targets.add(new TpuTarget(leader.contact().identity(), tpu)));
    }
    return targets;
  }

  /// Passes the current slot to `sender`, connects it to the upcoming leaders, and returns the
  /// current plan. Call it a few times per second, from one thread.
  public LeaderPlan update(TransactionSender sender) {
    LeaderPlan plan = tracker.plan(clockNs.getAsLong());
    // Use the lower bound of the estimate, so that no transaction expires while it can still land.
    plan.estimate().ifPresent(estimate -> sender.slot(estimate.earliest()));
    sender.warm(of(plan.targets()));
    sender.warm(of(plan.warm()));
    return plan;
  }
}
