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
import org.vexor.runtime.status.Row;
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
    Optional<Problem> problem = problem();
    Optional<String> skippedUrl =
        follower.endpointFailures().stream().findFirst().filter(_ -> problem.isEmpty());
    return Row.named("Leaders")
        .reason("epoch %d, leaders known to slot %d".formatted(known.epoch(), known.lastSlot()))
        .measured(performance, metrics)
        .problem("; ", problem)
        .reason(skippedUrl.map("; "::concat).orElse(""))
        .toList();
  }

  private Optional<Problem> problem() {
    return follower
        .failure()
        .or(follower::problem)
        .or(
            () ->
                follower
                    .standstill()
                    .filter(time -> time.compareTo(JobHealth.TIMEOUT) >= 0)
                    .map(_ -> Problem.observed(Problem.Kind.RPC_OUTAGE, follower.observation())))
        .or(
            () ->
                follower
                    .ranksFailure()
                    .filter(_ -> follower.lacksRankMethod())
                    .or(follower::scheduleProblem)
                    .map(reason -> new Problem(reason, follower.advice())));
  }
}
