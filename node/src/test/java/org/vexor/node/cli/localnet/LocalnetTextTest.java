package org.vexor.node.cli.localnet;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.vexor.localnet.LocalnetSummary;
import org.vexor.localnet.ShredAccount;

final class LocalnetTextTest {
  /// Returns the last summary line of a run with these numbers of complete blocks and skipped
  /// slots.
  private static String lastSummaryLine(long blocks, long skipped) {
    // The run has 2 nodes and 16 planned slots. All shred and transaction counters and all times
    // are 0.
    var shreds = new ShredAccount(0, 0, Map.of(), 0, 0, 0, 0, Map.of());
    return LocalnetText.summaryLines(
            new LocalnetSummary(
                2,
                blocks,
                skipped,
                blocks,
                List.of(),
                0,
                0,
                0,
                List.of(0L, 0L),
                0,
                0,
                shreds,
                Optional.empty()),
            16)
        .getLast();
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
