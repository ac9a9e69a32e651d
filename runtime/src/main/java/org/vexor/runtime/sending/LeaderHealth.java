package org.vexor.runtime.sending;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.vexor.runtime.health.JobHealth;
import org.vexor.runtime.health.Problem;
import org.vexor.tpu.landing.PlannedTargets;
import org.vexor.tpu.landing.SendTransactionService;
import org.vexor.tpu.leader.LeaderPlan;
import org.vexor.tpu.leader.LeaderProblem;
import org.vexor.tpu.send.Backlog;
import org.vexor.tpu.send.LeaderLink;
import org.vexor.tpu.send.TpuTarget;
import org.vexor.tpu.send.TransactionSender;

/// Whether a sender reaches the leaders: one of the current or next ones acknowledges transactions
/// or, while there are none, the handshakes and keep-alives that the sender makes anyway.
/// Thread-safe.
public final class LeaderHealth {
  /// After this long without a new slot, the planned leaders are only a guess. It exceeds the
  /// interval at which the RPC node is polled.
  private static final long MAX_SLOT_AGE_NS = TimeUnit.SECONDS.toNanos(7);

  private final SendTransactionService service;
  private final TransactionSender sender;
  private final LongSupplier slotProgress;
  private final LongSupplier clockNs;
  private final JobHealth job;
  private long lastProgress = -1;
  private long lastAttempts;
  private long acknowledgedNs;
  private volatile long advancedNs;

  /// @param slotProgress changes when the shreds or the RPC node report a new slot
  public LeaderHealth(
      SendTransactionService service, LongSupplier slotProgress, LongSupplier clockNs) {
    this.service = service;
    this.sender = service.sender();
    this.slotProgress = slotProgress;
    this.clockNs = clockNs;
    job = new JobHealth("no leader reached", clockNs);
    advancedNs = clockNs.getAsLong();
    acknowledgedNs = advancedNs - 1;
  }

  /// Records the leaders' latest responses. An interval with attempts and no acknowledgement is a
  /// failure. Call it once a second.
  public synchronized void sample() {
    long progress = slotProgress.getAsLong();
    advancedNs = progress == lastProgress ? advancedNs : clockNs.getAsLong();
    lastProgress = progress;
    long attempts = sender.counters().queued();
    boolean hasAttempted = attempts != lastAttempts;
    lastAttempts = attempts;
    LeaderPlan plan = service.plan();
    List<TpuTarget> targets =
        plan.targets().isEmpty() || slotAgeNs() > MAX_SLOT_AGE_NS
            ? List.of()
            : PlannedTargets.of(
                Stream.concat(plan.targets().stream(), plan.warm().stream()).toList());
    long previousNs = acknowledgedNs;
    for (TpuTarget target : targets) {
      sender
          .link(target)
          .map(LeaderLink::acknowledgedNs)
          .orElse(OptionalLong.empty())
          .ifPresent(timeNs -> acknowledgedNs += Math.max(0, timeNs - acknowledgedNs));
    }
    if (acknowledgedNs != previousNs) {
      job.succeededAt(acknowledgedNs);
    } else if (hasAttempted) {
      job.failed();
    }
    for (TpuTarget target : targets) {
      sender.link(target).ifPresent(link -> link.receivedNs().ifPresent(job::probeSucceededAt));
    }
  }

  public Optional<Problem> problem() {
    if (!job.isWorking()) {
      sample();
    }
    return job.problem(this::cause);
  }

  /// Reports a current leader for which first attempts have waited longer than two slots.
  public Optional<Problem> backlog(long slotNs) {
    long cutoffNs = clockNs.getAsLong() - 2 * slotNs;
    return PlannedTargets.of(service.plan().targets()).stream()
        .flatMap(
            target ->
                sender.backlog(target, cutoffNs).map(backlog -> describe(target, backlog)).stream())
        .findFirst();
  }

  private static Problem describe(TpuTarget target, Backlog backlog) {
    return new Problem(
        "new transactions wait longer than two slots: leader %s takes them too slowly, and %d wait%s"
            .formatted(
                target.identity(),
                backlog.count(),
                backlog.mainClient().map(client -> ", mostly from " + client).orElse("")),
        "slow down the busiest client, or use a staked identity (--tpu-identity)");
  }

  private Problem cause() {
    LeaderPlan plan = service.plan();
    if (slotAgeNs() > MAX_SLOT_AGE_NS) {
      return Problem.observed(
          Problem.Kind.NO_SLOTS, new LeaderProblem.Coasting(slotAgeNs()).toString());
    }
    List<TpuTarget> targets = PlannedTargets.of(plan.targets());
    if (targets.isEmpty()) {
      String reason = plan.problem().orElse("no upcoming leader has a TPU address");
      return service.exclusions().isEmpty()
          ? Problem.observed(Problem.Kind.NO_RESPONSE, reason)
          : new Problem(reason, "check the leader list");
    }
    TpuTarget first = targets.getFirst();
    return Problem.observed(
        Problem.Kind.NO_RESPONSE,
        first + ": " + sender.link(first).map(LeaderLink::failure).orElse("not connected"));
  }

  private long slotAgeNs() {
    long thenNs = advancedNs;
    return clockNs.getAsLong() - thenNs;
  }
}
