package org.vexor.node.cli.localnet;

import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.vexor.localnet.LocalnetSummary;
import org.vexor.localnet.TransactionTotals;

/// Decides whether a localnet has succeeded.
final class LocalnetVerdict {
  /// A shorter run may end before its first transaction can land.
  private static final int MIN_SENDING_SECONDS = 3;

  private static final double OVERLOAD_PER_CPU = 2;

  private LocalnetVerdict() {}

  /// Returns why the run that has just ended has failed; empty if it has succeeded.
  static List<String> failures(LocalnetSummary summary, int transactionsPerSecond) {
    var host = ManagementFactory.getOperatingSystemMXBean();
    return failures(
        summary, transactionsPerSecond, host.getSystemLoadAverage(), host.getAvailableProcessors());
  }

  static List<String> failures(
      LocalnetSummary summary, int transactionsPerSecond, double loadAverage, int cpus) {
    List<String> failures = new ArrayList<>();
    if (!summary.isGood()) {
      failures.addAll(whyNotGood(summary));
    }
    summary
        .client()
        .filter(client -> client.landed() == 0 && transactionsPerSecond > 0)
        // The client sees only the first node's chain, and that node may be cut off.
        .filter(_ -> summary.transactionsSent() == summary.votes())
        .map(TransactionTotals::sent)
        .filter(sent -> sent >= MIN_SENDING_SECONDS * (long) transactionsPerSecond)
        .ifPresent(sent -> failures.add("none of " + sent + " transactions has landed"));
    if (!failures.isEmpty() && loadAverage > OVERLOAD_PER_CPU * cpus) {
      failures.add(
          String.format(
              Locale.ROOT,
              "the host is overloaded (load average %.1f on %d CPUs), so stop other programs or lower --nodes",
              loadAverage,
              cpus));
    }
    return failures;
  }

  private static List<String> whyNotGood(LocalnetSummary summary) {
    List<String> causes = new ArrayList<>();
    if (summary.slots() == 0) {
      causes.add("no block was produced");
    }
    if (summary.completeSlots() != summary.slots()) {
      causes.add(
          summary.incomplete().stream()
              .map(report -> String.valueOf(report.slot()))
              .collect(Collectors.joining(", ", "incomplete slots: ", "")));
    }
    if (!summary.shreds().closes()) {
      causes.add("shred counters do not reconcile");
    }
    return causes;
  }
}
