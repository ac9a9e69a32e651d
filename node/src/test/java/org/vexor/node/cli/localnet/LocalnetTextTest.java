package org.vexor.node.cli.localnet;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.vexor.localnet.LocalnetSummary;
import org.vexor.localnet.ShredTotals;
import org.vexor.localnet.SlotReport;
import org.vexor.localnet.TransactionTotals;

final class LocalnetTextTest {
  private static String lastSummaryLine(long blocks, long skipped) {
    return lastSummaryLine(blocks, skipped, 0, 0, 0);
  }

  /// Returns the last summary line of 2 nodes on 2 CPUs, with 16 planned slots and 200 transactions
  /// per second.
  private static String lastSummaryLine(
      long blocks, long skipped, long sent, long landed, double load) {
    return lastSummaryLine(blocks, skipped, sent, landed, landed, load);
  }

  private static String lastSummaryLine(
      long blocks, long skipped, long sent, long landed, long inBlocks, double load) {
    var shreds = new ShredTotals(0, 0, Map.of(), 0, 0, 0, 0, Map.of());
    var client = new TransactionTotals(sent, landed, 0, 0, sent - landed, 0);
    var summary =
        new LocalnetSummary(
            2,
            blocks,
            skipped,
            blocks,
            List.of(),
            0,
            inBlocks,
            0,
            List.of(0L, inBlocks),
            0,
            0,
            shreds,
            Optional.of(client),
            Optional.empty());
    return LocalnetText.summaryLines(summary, 16, LocalnetVerdict.failures(summary, 200, load, 2))
        .getLast();
  }

  @Test
  void aRunFailsIfNothingLandsForSeveralSeconds() {
    String passed = "4 blocks complete, no slots skipped, shred counters reconcile";
    assertEquals(passed, lastSummaryLine(4, 0, 400, 0, 30));
    assertEquals(passed, lastSummaryLine(4, 0, 2_884, 1, 30));
    assertEquals(passed, lastSummaryLine(4, 0, 2_884, 0, 100, 30), "the first node is cut off");
    assertEquals(
        "FAILED: none of 2884 transactions has landed; no slots skipped",
        lastSummaryLine(4, 0, 2_884, 0, 2));
    assertEquals(
        "FAILED: none of 2884 transactions has landed; the host is overloaded (load average 30.0 on 2 CPUs), so stop other programs or lower --nodes; no slots skipped",
        lastSummaryLine(4, 0, 2_884, 0, 30));
  }

  @Test
  void aFailedRunNamesEveryCause() {
    var incomplete =
        new SlotReport(7, 0, 64, 0, 0, 1, 2, 0, List.of(1), List.of(), Optional.empty());
    var shreds = new ShredTotals(64, 0, Map.of(), 0, 0, 0, 0, Map.of());
    var summary =
        new LocalnetSummary(
            2,
            1,
            0,
            0,
            List.of(incomplete),
            0,
            0,
            0,
            List.of(0L, 0L),
            0,
            0,
            shreds,
            Optional.empty(),
            Optional.empty());
    assertEquals(
        List.of("incomplete slots: 7", "shred counters do not reconcile"),
        LocalnetVerdict.failures(summary, 0, 0, 2));
  }

  @Test
  void theLastSummaryLineReportsSkippedSlots() {
    assertEquals(
        "16 blocks complete, no slots skipped, shred counters reconcile", lastSummaryLine(16, 0));
    assertEquals(
        "6 blocks complete, 10 of 16 slots skipped, shred counters reconcile",
        lastSummaryLine(6, 10));
    assertEquals("FAILED: no block was produced; 4 of 4 slots skipped", lastSummaryLine(0, 4));
  }
}
