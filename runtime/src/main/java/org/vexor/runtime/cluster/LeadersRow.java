package org.vexor.runtime.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.vexor.base.Metrics;
import org.vexor.runtime.health.JobHealth;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ComponentSource;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.ComponentStatus.State;
import org.vexor.tpu.leader.SlotClock;

/// The status of the leader schedule: degraded while the RPC node fails, stalls, lags behind the
/// shreds, or cannot provide validator sets or a complete schedule.
public final class LeadersRow implements ComponentSource {
  private final EpochFollower follower;
  private final LongSupplier newestShredSlot;

  /// Creates a row that does not report the RPC node's lag.
  ///
  /// @param newestShredSlot the highest slot of a verified shred; negative before the first
  public LeadersRow(EpochFollower follower, LongSupplier newestShredSlot) {
    this.follower = follower;
    this.newestShredSlot = newestShredSlot;
  }

  @Override
  public List<ComponentStatus> status() {
    EpochFollower.Known known = follower.latestPoll();
    Duration age = follower.responseAge();
    var metrics = new Metrics();
    metrics.gauge("epoch", "Current epoch", known.epoch());
    metrics.gauge("last_slot", "Last slot with a known leader", known.lastSlot());
    metrics.counter(
        "failures", "Failed refreshes of leader schedules and stakes", known.failures());
    metrics.gauge(
        "rpc_answer_age_ms", "Time since the last response of the RPC node", age.toMillis());
    String performance =
        "%d staked identities, last RPC response %d s ago"
            .formatted(follower.stakes().size(), age.toSeconds());
    long newest = newestShredSlot.getAsLong();
    long slotMs =
        follower
            .clusterParameters()
            .slotMs()
            .orElse(TimeUnit.NANOSECONDS.toMillis(SlotClock.DEFAULT_SLOT_NS));
    long lag = Math.max(0, newest - known.slot() - age.toMillis() / slotMs);
    if (newest >= 0) {
      metrics.gauge("rpc_lag_slots", "Slots by which the RPC node lags behind the shreds", lag);
      performance += ", RPC lag " + lag + " slots";
    }
    Optional<String> problem = known.failing().or(this::problem).or(follower::scheduleProblem);
    String detail =
        problem
            .or(() -> follower.endpointFailures().stream().findFirst())
            .map(reason -> "; " + reason)
            .orElse("");
    return List.of(
        new ComponentStatus(
            "Leaders",
            problem.isEmpty() ? State.READY : State.DEGRADED,
            "epoch %d, leaders known to slot %d%s"
                .formatted(known.epoch(), known.lastSlot(), detail),
            performance,
            problem.isEmpty() ? "" : follower.advice(),
            metrics));
  }

  private Optional<String> problem() {
    return follower
        .problem()
        .map(Problem::reason)
        .or(
            () ->
                follower
                    .standstill()
                    .filter(time -> time.compareTo(JobHealth.TIMEOUT) >= 0)
                    .map(
                        time ->
                            "the cluster's slot has not advanced for " + time.toSeconds() + " s"))
        .or(() -> follower.lacksRankMethod() ? follower.ranksFailure() : Optional.empty());
  }
}
