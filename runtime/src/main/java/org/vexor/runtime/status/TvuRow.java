package org.vexor.runtime.status;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.vexor.base.Metrics;
import org.vexor.packet.Backend;
import org.vexor.packet.BackendReport;
import org.vexor.packet.BackendReport.Attempt;
import org.vexor.packet.DropReason;
import org.vexor.packet.report.EngineStatus;
import org.vexor.packet.report.Rates;
import org.vexor.runtime.health.Problem;
import org.vexor.turbine.tvu.IntakeCounters;
import org.vexor.turbine.tvu.ShedReason;
import org.vexor.turbine.tvu.TvuReceiver;

/// The TVU's status row. It is degraded while packets are lost, no valid shreds arrive, or the
/// backend has fallen back.
public final class TvuRow implements ComponentSource {
  public static final String NAME = "TVU";

  private final TvuReceiver receiver;
  private final Supplier<Map<DropReason, Long>> recentDrops;
  private final Supplier<EngineStatus> engine;

  /// The backend at start-up, against which a fallback is detected.
  private final Backend initialBackend;

  private final Supplier<Optional<Problem>> trouble;

  /// @param engine supplies the current status of the receiver's engine
  /// @param trouble supplies the diagnosis while no shreds arrive
  /// @param recentDrops supplies the engine's drops in the last minute
  public TvuRow(
      TvuReceiver receiver,
      Supplier<EngineStatus> engine,
      Supplier<Optional<Problem>> trouble,
      Supplier<Map<DropReason, Long>> recentDrops) {
    this.recentDrops = recentDrops;
    this.trouble = trouble;
    this.receiver = receiver;
    this.engine = engine;
    initialBackend = engine.get().backend().backend();
  }

  @Override
  public List<ComponentStatus> status() {
    return row().toList();
  }

  /// Returns the row, to which the caller may add a lesser problem.
  public Row row() {
    EngineStatus now = engine.get();
    BackendReport report = now.backend();
    double dropsPerSecond = now.lastMinute().map(Rates::drops).orElse(0.0);
    Row row =
        Row.named(NAME)
            .reason("port " + receiver.port().localEndpoint() + " on " + report.backend().label())
            .measured(
                performance(now) + RejectedSources.suffix(receiver.counters()::topRejectedSources),
                metrics(receiver.counters()));
    Optional<Problem> problem = fallback(report).or(trouble);
    if (problem.isEmpty() && dropsPerSecond > 0) {
      Map<DropReason, Long> drops = recentDrops.get();
      DropAdvice advice = DropAdvice.of(drops);
      double rate = dropsPerSecond * (advice.isLoss() ? DropAdvice.lossShare(drops) : 1);
      String fact = "%.1f datagrams/s %s in the last minute".formatted(rate, advice.what());
      problem = Optional.of(new Problem(fact, advice.action())).filter(_ -> advice.isLoss());
      row.reason(advice.isLoss() ? "" : ", " + fact);
    }
    return row.problem(", ", problem);
  }

  private Optional<Problem> fallback(BackendReport report) {
    if (report.backend().compareTo(initialBackend) <= 0) {
      return Optional.empty();
    }
    Attempt lost = attempt(report, initialBackend);
    return Optional.of(
        new Problem(
            "fell back from " + initialBackend.label() + ": " + lost.outcome(), lost.remedy()));
  }

  private static Attempt attempt(BackendReport report, Backend of) {
    return report.attempts().stream()
        .filter(attempt -> attempt.backend() == of)
        .findFirst()
        .orElse(new Attempt(of, "cause unknown", ""));
  }

  private String performance(EngineStatus now) {
    return now.lastSecond()
        .map(rates -> rates.receivedText() + ", blocks complete " + receiver.finishedBlocks())
        .orElse("not measured yet");
  }

  private Metrics metrics(IntakeCounters counters) {
    var metrics = new Metrics();
    metrics.counter(
        "datagrams",
        "Packets that reached the shred filter",
        counters.datagrams(),
        "vexor_tvu_datagrams_total");
    metrics.counter(
        "filtered_in_xdp", "Packets that the XDP program dropped", counters.droppedInXdp());
    metrics.counter("kept", "Shreds accepted", counters.kept(), "vexor_tvu_kept_total");
    metrics.counter(
        "duplicates", "Duplicate shreds", counters.duplicates(), "vexor_tvu_duplicates_total");
    metrics.counter(
        "surplus",
        "Shreds that arrived after their slot was complete",
        counters.surplus(),
        "vexor_tvu_surplus_total");
    for (ShedReason reason : ShedReason.values()) {
      metrics.counter(
          "shed_" + reason.label(), "Packets dropped under load", counters.shedCount(reason));
    }
    counters
        .drops()
        .forEach(
            (reason, count) ->
                metrics.counter(
                    "dropped_" + reason,
                    "Packets dropped by the shred filter, by signature verification or under load",
                    count));
    metrics.counter(
        "blocks_complete",
        "Blocks completed",
        receiver.finishedBlocks(),
        "vexor_tvu_blocks_complete_total");
    metrics.counter(
        "slots_abandoned",
        "Slots abandoned",
        receiver.abandonedSlots(),
        "vexor_tvu_slots_abandoned_total");
    return metrics;
  }
}
