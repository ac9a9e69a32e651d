package org.vexor.tpu.landing;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.vexor.tpu.leader.LeaderPlan;
import org.vexor.tpu.leader.LeaderTracker;
import org.vexor.tpu.leader.PlannedLeader;
import org.vexor.tpu.send.TpuTarget;
import org.vexor.tpu.send.TransactionSender;

/// Supplies the TPU addresses of the leaders that `tracker` currently selects. Thread-safe.
public final class PlannedTargets implements LeaderSource {
  private final LeaderTracker tracker;
  private final LongSupplier clockNs;
  private volatile LeaderPlan plan =
      new LeaderPlan(Optional.empty(), List.of(), List.of(), List.of());

  /// @param clockNs the monotonic time source of the tracker's slot clock
  PlannedTargets(LeaderTracker tracker, LongSupplier clockNs) {
    this.tracker = tracker;
    this.clockNs = clockNs;
  }

  /// The plan of the last [#update].
  LeaderPlan plan() {
    return plan;
  }

  @Override
  public List<TpuTarget> leaders() {
    long nowNs = clockNs.getAsLong();
    LeaderPlan recent = plan;
    return of((tracker.isCurrent(recent, nowNs) ? recent : tracker.plan(nowNs)).targets());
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

  /// Updates the plan, and connects `sender` to its leaders. Call it a few times per second, from
  /// one thread.
  void update(TransactionSender sender) {
    plan = tracker.plan(clockNs.getAsLong());
    sender.warm(of(plan.targets()));
    sender.warm(of(plan.warm()));
  }
}
