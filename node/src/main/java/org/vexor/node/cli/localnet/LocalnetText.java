package org.vexor.node.cli.localnet;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.vexor.localnet.Consensus;
import org.vexor.localnet.Localnet;
import org.vexor.localnet.LocalnetOptions;
import org.vexor.localnet.LocalnetSummary;
import org.vexor.localnet.ShredTotals;
import org.vexor.localnet.SlotFinality;
import org.vexor.localnet.SlotReport;
import org.vexor.localnet.TransactionTotals;
import org.vexor.node.cli.options.ClusterOption;

/// Formats the human-readable output of `vexor localnet`. The arguments identify nodes by 0-based
/// indexes, but the output numbers them from 1. Tower and Alpenglow are the two consensus protocols
/// that a localnet can run.
final class LocalnetText {
  private static final double NS_PER_MS = 1e6;

  private LocalnetText() {}

  /// Returns the first line of the output, which is printed before the nodes start.
  static String bannerLine(LocalnetOptions options) {
    return String.format(
        Locale.ROOT,
        "localnet: %d nodes, %s, slots of %d ms",
        options.nodes(),
        options.rules().consensus() == Consensus.TOWER
            ? "Tower with 64 ticks of " + LocalnetOptions.HASHES_PER_TICK + " hashes"
            : "Alpenglow",
        options.slotNs() / 1_000_000);
  }

  /// Returns the lines that describe the stakes, the run's settings and the gossip entrypoint.
  static List<String> startLines(LocalnetOptions options, Localnet localnet) {
    // The stakes are shown in millions of SOL; one million SOL is 10^15 lamports.
    String stakes =
        localnet.cluster().members().stream()
            .map(
                member ->
                    String.format(Locale.ROOT, "%d", member.lamports() / 1_000_000_000_000_000L))
            .collect(Collectors.joining(", "));
    return List.of(
        "  stakes " + stakes + " million SOL, shred version " + localnet.cluster().shredVersion(),
        String.format(
            Locale.ROOT,
            "  %d transfers/s, loss %s, seed %d, UDP on loopback (%s)",
            options.transactionsPerSecond(),
            options.loss(),
            options.seed(),
            localnet.backend()),
        "  gossip entrypoint " + localnet.entrypoint());
  }

  /// Returns the lines that show the RPC addresses and example commands.
  static List<String> rpcLines(InetSocketAddress address, String entrypoint) {
    String url = httpUrl(address);
    return List.of(
        "  JSON-RPC " + url + ", WebSocket " + webSocketUrl(address),
        "  dashboard " + url + "/",
        "try in another shell:",
        "  solana airdrop 5 ADDRESS --url " + url,
        "  ./vexor run --cluster " + ClusterOption.localnetName(address.getPort()),
        // Scripts read the entrypoint from this line.
        "  or: ./vexor run --entrypoint " + entrypoint + " --rpc " + url);
  }

  static String httpUrl(InetSocketAddress address) {
    return "http://" + address.getAddress().getHostAddress() + ":" + address.getPort();
  }

  /// Returns the WebSocket URL, whose port is one higher than that of the HTTP `address`.
  static String webSocketUrl(InetSocketAddress address) {
    return "ws://" + address.getAddress().getHostAddress() + ":" + (address.getPort() + 1);
  }

  static String discoveryLine(int nodeCount, long elapsedNs) {
    return String.format(
        Locale.ROOT,
        "  gossip: each of %d nodes knows the other %d after %.0f ms",
        nodeCount,
        nodeCount - 1,
        elapsedNs / NS_PER_MS);
  }

  /// Returns the column headings for [#slotLine]. The time columns are in milliseconds since the
  /// block's first shred: `ms` until the last node completed the block and, with Alpenglow, `final`
  /// until half of the nodes finalized it and `last` until the last node did.
  static String header(Consensus consensus) {
    String header =
        String.format(
            Locale.ROOT,
            "%6s  %6s  %6s  %9s  %12s  %8s  %5s",
            "slot",
            "leader",
            "shreds",
            "recovered",
            "transactions",
            "complete",
            "ms");
    return consensus == Consensus.TOWER
        ? header
        : header + String.format(Locale.ROOT, "  %5s  %5s", "final", "last");
  }

  /// Formats the table row of a slot, followed by its problems if it has any.
  static String slotLine(SlotReport report) {
    String slotLine =
        String.format(
            Locale.ROOT,
            "%6d  %6d  %6d  %9d  %12d  %8s  %5.0f",
            report.slot(),
            report.leader() + 1,
            report.shreds(),
            report.recovered(),
            report.transactions(),
            report.completeOn() + "/" + report.nodes(),
            report.completeNs() / NS_PER_MS);
    slotLine += report.finality().map(LocalnetText::finalityColumns).orElse("");
    return report.isGood() ? slotLine : slotLine + "  " + describeProblems(report);
  }

  private static String finalityColumns(SlotFinality finality) {
    return finality.finalOn() == 0
        ? String.format(Locale.ROOT, "  %5s  %5s", "-", "-")
        : String.format(
            Locale.ROOT,
            "  %5.0f  %5.0f",
            finality.medianNs() / NS_PER_MS,
            finality.longestNs() / NS_PER_MS);
  }

  /// Formats the line for a slot that the cluster voted to skip.
  static String skippedByVotesLine(long slot, int leaderIndex, String reason) {
    return String.format(
        Locale.ROOT, "%6d  %6d  skipped by votes: %s", slot, leaderIndex + 1, reason);
  }

  /// Formats the line for stalled finalization. A duration of 0 means that finalization has
  /// resumed.
  static String standstillLine(long durationNs, String reason) {
    return durationNs == 0
        ? "        finality resumed"
        : String.format(
            Locale.ROOT, "        no block finalized for %.1f s: %s", durationNs / 1e9, reason);
  }

  /// Formats the line for a slot that ended before its leader could start it.
  static String skippedLateLine(long slot, int leaderIndex, long lateNs) {
    return String.format(
        Locale.ROOT,
        "%6d  %6d  skipped: the leader was %.0f ms late",
        slot,
        leaderIndex + 1,
        lateNs / NS_PER_MS);
  }

  private static String describeProblems(SlotReport report) {
    List<String> parts = new ArrayList<>();
    if (!report.missingOn().isEmpty()) {
      parts.add("missing on " + formatNodeList(report.missingOn()));
    }
    if (!report.differentOn().isEmpty()) {
      parts.add("a different block on " + formatNodeList(report.differentOn()));
    }
    report
        .finality()
        .filter(finality -> finality.finalOn() < report.nodes())
        .ifPresent(
            finality -> parts.add("finalized on " + finality.finalOn() + " of " + report.nodes()));
    return String.join(", ", parts);
  }

  private static String formatNodeList(List<Integer> nodeIndexes) {
    return "node "
        + nodeIndexes.stream()
            .map(index -> String.valueOf(index + 1))
            .collect(Collectors.joining(", "));
  }

  /// Returns the lines of the final summary.
  ///
  /// @param plannedSlots the planned length of the run in slots (printed as "nominal"), or
  ///   [LocalnetOptions#MAX_SLOTS] for a run that lasts until it is stopped
  static List<String> summaryLines(
      LocalnetSummary summary, long plannedSlots, List<String> failures) {
    List<String> lines = new ArrayList<>();
    lines.add("");
    lines.add(
        String.format(
            Locale.ROOT,
            "slots         %d produced%s, %d complete on all %d nodes, %d skipped",
            summary.slots(),
            plannedSlots == LocalnetOptions.MAX_SLOTS ? "" : " of " + plannedSlots + " nominal",
            summary.completeSlots(),
            summary.nodes(),
            summary.skipped()));
    lines.add(
        String.format(
            Locale.ROOT,
            "  complete    %.0f ms from first shred to last node (median), maximum %.0f ms",
            summary.medianCompleteNs() / NS_PER_MS,
            summary.longestCompleteNs() / NS_PER_MS));
    summary.finality().ifPresent(finality -> lines.add(finalitySummaryLine(finality)));
    summary
        .incomplete()
        .forEach(
            report ->
                lines.add(
                    String.format(
                        Locale.ROOT, "  slot %d: %s", report.slot(), describeProblems(report))));
    lines.add(transactionsLine(summary));
    summary.client().ifPresent(client -> lines.addAll(quicClientLines(client)));
    ShredTotals shreds = summary.shreds();
    lines.add(
        String.format(
            Locale.ROOT,
            "shreds        %d sent = %d received + %d dropped by fault injection%s%s",
            shreds.sent(),
            shreds.received(),
            shreds.lostByInjection(),
            formatAddends(shreds.lostOnTheWay()),
            unexplainedSuffix(shreds.unexplainedOnTheWay())));
    lines.add(
        String.format(
            Locale.ROOT,
            "  received    %d = %d accepted + %d duplicate + %d late%s%s",
            shreds.received(),
            shreds.kept(),
            shreds.duplicates(),
            shreds.surplus(),
            formatAddends(shreds.refused()),
            unexplainedSuffix(shreds.unexplainedAtReceivers())));
    lines.add(String.format(Locale.ROOT, "  recovered   %d", summary.recovered()));
    lines.add(verdictLine(summary, failures));
    return lines;
  }

  private static String finalitySummaryLine(LocalnetSummary.Finality finality) {
    return String.format(
        Locale.ROOT,
        "  finalized   %.0f ms from first shred to half of the nodes (median), maximum %.0f ms",
        finality.medianNs() / NS_PER_MS,
        finality.longestNs() / NS_PER_MS);
  }

  /// Returns the lines that show the outcomes of the transactions that were sent over QUIC. A
  /// transaction has "landed" when it is included in a block.
  private static List<String> quicClientLines(TransactionTotals client) {
    return List.of(
        String.format(
            Locale.ROOT,
            "  over QUIC   %d sent = %d landed + %d expired%s%s",
            client.sent(),
            client.landed(),
            client.expired(),
            client.ended() == 0 ? "" : " + " + client.ended() + " abandoned",
            client.open() == 0 ? "" : " + " + client.open() + " pending"),
        String.format(
            Locale.ROOT,
            "              %.0f ms to land (median of the slowest leader)",
            client.landP50Ns() / NS_PER_MS));
  }

  private static String transactionsLine(LocalnetSummary summary) {
    if (summary.hasAllTransactions()) {
      return String.format(
          Locale.ROOT,
          "transactions  %d and %d votes in blocks, all found on every node",
          summary.transactionsSent() - summary.votes(),
          summary.votes());
    }
    return String.format(
        Locale.ROOT,
        "transactions  %d and %d votes in blocks, found on each node: %s",
        summary.transactionsSent() - summary.votes(),
        summary.votes(),
        summary.transactionsFound().stream()
            .map(String::valueOf)
            .collect(Collectors.joining(", ")));
  }

  /// Formats each entry as ` + COUNT REASON`, in alphabetical order of the reasons.
  private static String formatAddends(Map<String, Long> counts) {
    return new TreeMap<>(counts)
        .entrySet().stream()
            .map(entry -> " + " + entry.getValue() + " " + entry.getKey())
            .collect(Collectors.joining());
  }

  /// Formats the number of shreds that no other counter accounts for, or returns an empty string if
  /// there are none.
  private static String unexplainedSuffix(long unexplained) {
    return unexplained == 0 ? "" : " + " + unexplained + " UNEXPLAINED";
  }

  /// Returns the last line of the summary, which states whether the run succeeded.
  private static String verdictLine(LocalnetSummary summary, List<String> failures) {
    String skippedText =
        summary.skipped() == 0
            ? "no slots skipped"
            : summary.skipped() + " of " + (summary.slots() + summary.skipped()) + " slots skipped";
    if (failures.isEmpty()) {
      return summary.slots() + " blocks complete, " + skippedText + ", shred counters reconcile";
    }
    return "FAILED: " + String.join("; ", failures) + "; " + skippedText;
  }
}
