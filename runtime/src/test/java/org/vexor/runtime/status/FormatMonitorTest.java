package org.vexor.runtime.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.vexor.runtime.status.ComponentStatus.State;
import org.vexor.turbine.block.BlockChecks;
import org.vexor.turbine.block.BlockDecoder;
import org.vexor.turbine.block.BlockSummary;

final class FormatMonitorTest {
  /// No entries, marker version 1, kind 99, an empty body.
  private static final byte[] UNKNOWN_MARKER = {0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 99, 0, 0};

  private static final byte[] TRUNCATED_BATCH = {1, 0, 0, 0, 0, 0, 0, 0, 1};

  private final List<String> warnings = new ArrayList<>();
  private long unknownShreds;
  private final FormatMonitor monitor =
      new FormatMonitor(() -> unknownShreds, (_, line) -> warnings.add(line));

  private void finish(long slot, boolean isChained, byte[]... batches) {
    var decoder = new BlockDecoder(BlockChecks.NONE);
    decoder.begin(Optional.empty());
    for (byte[] batch : batches) {
      var _ = decoder.batch(0, batch, batch.length);
    }
    monitor.finished(
        new BlockSummary(
            slot,
            1,
            true,
            32,
            List.of(),
            isChained,
            OptionalLong.of(slot - 1),
            true,
            List.of(),
            decoder.finish(true),
            0,
            0,
            Map.of(),
            Optional.empty(),
            Optional.empty()));
  }

  private void advanceSeconds(int seconds) {
    for (int i = 0; i < seconds; i++) {
      monitor.tick();
    }
  }

  @Test
  void everyFaultIsCountedAndLoggedAtMostOnceAMinute() {
    finish(6, true);
    assertEquals(List.of(), monitor.status());
    finish(7, true, UNKNOWN_MARKER);
    advanceSeconds(1);
    finish(8, false);
    finish(9, true, TRUNCATED_BATCH, TRUNCATED_BATCH);
    advanceSeconds(59);
    assertEquals(1, warnings.size());
    assertTrue(warnings.getFirst().matches(".*slot 7 has a block marker.*upgrade Vexor"));
    ComponentStatus row = monitor.status().getFirst();
    assertEquals(State.DEGRADED, row.state());
    assertEquals(
        Map.of(
            "unknown_markers",
            1L,
            "unreadable_batches",
            1L,
            "invalid_poh",
            0L,
            "broken_root_chains",
            1L),
        row.metrics());
    advanceSeconds(61);
    assertTrue(warnings.getLast().contains("slot 9"));
    assertEquals(State.READY, monitor.status().getFirst().state());
  }

  @Test
  void aMixOfTwoBlocksIsReportedAsEquivocation() {
    finish(8, false, TRUNCATED_BATCH);
    advanceSeconds(1);
    assertTrue(warnings.getFirst().matches(".*slot 8 .*not chained.*equivocation.*"));
    assertFalse(warnings.getFirst().contains("upgrade"));
    assertEquals(0L, monitor.status().getFirst().metrics().get("unreadable_batches"));
  }

  @Test
  void unknownShredsAreLoggedButCannotDegradeTheNode() {
    unknownShreds = 3;
    advanceSeconds(1);
    assertEquals(List.of(), warnings);
    unknownShreds = 1_003;
    advanceSeconds(1);
    assertTrue(warnings.getFirst().contains("unknown shred variant"));
    assertEquals(List.of(), monitor.status());
  }
}
