package org.vexor.runtime.status;

import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.vexor.base.Metrics;
import org.vexor.packet.Backend;
import org.vexor.packet.BackendReport;
import org.vexor.packet.BackendReport.Attempt;
import org.vexor.packet.BackendReport.Note;
import org.vexor.packet.probe.CapabilityRemedy;
import org.vexor.packet.report.EngineStatus;
import org.vexor.packet.report.Rates;
import org.vexor.runtime.status.ComponentStatus.State;

/// A status row for each packet backend. The one in use is ready, and each other one is off, with
/// the reason.
public final class BackendRows implements ComponentSource {
  private static final List<Backend> BACKENDS =
      List.of(Backend.AF_XDP, Backend.IO_URING, Backend.UDP);

  private final Supplier<EngineStatus> engine;

  /// @param engine supplies the current status for each request
  public BackendRows(Supplier<EngineStatus> engine) {
    this.engine = engine;
  }

  @Override
  public List<ComponentStatus> status() {
    EngineStatus status = engine.get();
    List<ComponentStatus> rows = new ArrayList<>();
    for (Backend backend : BACKENDS) {
      rows.add(row(backend, status));
    }
    return rows;
  }

  private static ComponentStatus row(Backend backend, EngineStatus status) {
    BackendReport report = status.backend();
    if (backend == report.backend()) {
      return inUse(status);
    }
    for (Attempt attempt : report.attempts()) {
      if (attempt.backend() == backend && !attempt.isInUse()) {
        return Row.backend(backend.label())
            .reason(attempt.outcome())
            .state(State.OFF, CapabilityRemedy.update(attempt.remedy()))
            .build();
      }
    }
    String reason =
        backend.compareTo(report.backend()) > 0
            ? report.backend().label() + " is used instead"
            : "not tried";
    return Row.backend(backend.label()).reason(reason).offIf(true).build();
  }

  /// The row of the backend in use, which is degraded if packets bypass it.
  private static ComponentStatus inUse(EngineStatus status) {
    BackendReport report = status.backend();
    String on =
        status
            .deviceInUse()
            .map(device -> device.networkInterface() + ", " + device.modeObtained())
            .orElse(report.mode());
    return Row.backend(report.backend().label())
        .reason(on + ", since " + report.since().truncatedTo(ChronoUnit.SECONDS) + notes(report))
        .measured(performance(status), metrics(status))
        .state(report.notes().stream().anyMatch(Note::idle) ? State.DEGRADED : State.READY, "")
        .build();
  }

  private static String notes(BackendReport report) {
    return report.notes().stream()
        .map(
            note ->
                "; "
                    + note.description()
                    + (note.remedy().isEmpty() ? "" : " (" + note.remedy() + ")"))
        .collect(Collectors.joining());
  }

  private static String performance(EngineStatus status) {
    return status
        .lastSecond()
        .flatMap(
            second ->
                status
                    .lastMinute()
                    .map(
                        minute ->
                            "in %s (1 min average %.0f, %.1f), out %.0f packets/s"
                                .formatted(
                                    second.receivedText(),
                                    minute.receivedPackets(),
                                    minute.receivedBits() / 1e6,
                                    second.sentPackets())))
        .orElse("not measured yet");
  }

  private static Metrics metrics(EngineStatus status) {
    var metrics = new Metrics();
    status.lastSecond().ifPresent(rates -> addRates(metrics, "second", rates));
    status.lastMinute().ifPresent(rates -> addRates(metrics, "minute", rates));
    status
        .drops()
        .forEach(
            (reason, count) ->
                metrics.counter(
                    "dropped_" + reason.name().toLowerCase(Locale.ROOT),
                    "Packets that the backend dropped",
                    count));
    status
        .backend()
        .kernelCounters()
        .forEach(
            (name, count) ->
                metrics.counter("kernel_" + name, "A kernel counter of the backend", count));
    return metrics;
  }

  private static void addRates(Metrics metrics, String period, Rates rates) {
    metrics.gauge(
        "last_" + period + "_received_packets_per_second",
        "Packets received per second, over the last " + period,
        rates.receivedPackets());
    metrics.gauge(
        "last_" + period + "_received_bits_per_second",
        "Payload received per second, over the last " + period,
        rates.receivedBits());
    metrics.gauge(
        "last_" + period + "_sent_packets_per_second",
        "Packets sent per second, over the last " + period,
        rates.sentPackets());
    metrics.gauge(
        "last_" + period + "_sent_bits_per_second",
        "Payload sent per second, over the last " + period,
        rates.sentBits());
    metrics.gauge(
        "last_" + period + "_dropped_packets_per_second",
        "Packets dropped per second, over the last " + period,
        rates.drops());
  }
}
