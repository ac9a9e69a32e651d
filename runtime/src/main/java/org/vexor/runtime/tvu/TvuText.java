package org.vexor.runtime.tvu;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.vexor.packet.Backend;
import org.vexor.packet.BackendReport;
import org.vexor.packet.BackendReport.Attempt;
import org.vexor.packet.DropReason;
import org.vexor.packet.report.EngineStatus;
import org.vexor.turbine.tvu.IntakeCounters;
import org.vexor.turbine.tvu.TvuReceiver;

/// Formats the TVU's log messages.
final class TvuText {
  private TvuText() {}

  /// The startup message: the backend and ports in use, and why faster backends are unavailable.
  static String start(EngineStatus status) {
    Backend backend = status.backend().backend();
    String by = backend == Backend.AF_XDP ? "AF_XDP acceleration" : backend.label();
    return "TVU started with %s%n%s".formatted(by, status.toText());
  }

  /// The message for a change of backend.
  static String change(BackendReport now) {
    String reason =
        now.attempts().stream()
            .filter(attempt -> !attempt.isInUse())
            .filter(attempt -> attempt.backend().compareTo(now.backend()) < 0)
            .map(TvuText::reason)
            .collect(Collectors.joining("; "));
    return "TVU now on %s (%s)%s"
        .formatted(now.backend().label(), now.mode(), reason.isEmpty() ? "" : ": " + reason);
  }

  private static String reason(Attempt attempt) {
    String remedy = attempt.remedy().isEmpty() ? "" : "; fix: " + attempt.remedy();
    return "not " + attempt.backend().label() + ", " + attempt.outcome() + remedy;
  }

  /// The shutdown summary, which accounts for every datagram.
  static String shutdownSummary(TvuReceiver receiver) {
    IntakeCounters counters = receiver.counters();
    Map<String, Long> lost = byName(receiver.engine().counters().drops());
    return "datagrams %d = kept %d + duplicates %d + surplus of complete slots %d + dropped %s%n"
            .formatted(
                counters.datagrams(),
                counters.kept(),
                counters.duplicates(),
                counters.surplus(),
                totalWithParts(counters.drops()))
        + "blocks complete %d, slots abandoned %d%n"
            .formatted(receiver.finishedBlocks(), receiver.abandonedSlots())
        + (lost.isEmpty()
            ? ""
            : "lost before that: " + totalWithParts(lost) + System.lineSeparator())
        + receiver.sourceStatistics().stream()
            .map(
                each -> "source %s: %s%n".formatted(each.name(), SourceText.of(each, each.total())))
            .collect(Collectors.joining());
  }

  /// Keys the drop counts by the lower-case names of their reasons.
  static Map<String, Long> byName(Map<DropReason, Long> drops) {
    var byName = new LinkedHashMap<String, Long>();
    drops.forEach((reason, count) -> byName.put(reason.name().toLowerCase(Locale.ROOT), count));
    return byName;
  }

  /// The total, followed by its parts in parentheses.
  static String totalWithParts(Map<String, Long> counts) {
    long sum = counts.values().stream().mapToLong(Long::longValue).sum();
    String parts =
        counts.entrySet().stream()
            .map(count -> count.getKey() + " " + count.getValue())
            .collect(Collectors.joining(", "));
    return parts.isEmpty() ? Long.toString(sum) : sum + " (" + parts + ")";
  }
}
