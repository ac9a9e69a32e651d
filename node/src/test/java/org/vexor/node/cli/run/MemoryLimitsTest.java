package org.vexor.node.cli.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.vexor.base.MemoryBudget.LOOKUP_TABLES;
import static org.vexor.base.MemoryBudget.STREAM_ACCOUNTS;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.vexor.base.MemoryBudget;

final class MemoryLimitsTest {
  private final MemoryLimits small =
      new MemoryLimits(MemoryBudget.usableBytes(MemoryBudget.MIN_HEAP_MIB));

  @Test
  void defaultsAndLowerValuesFit() {
    assertEquals(100_000, small.resolve("--accounts", null, STREAM_ACCOUNTS));
    assertEquals(1, small.resolve("--tables", 1, LOOKUP_TABLES));
    assertEquals(Optional.empty(), small.warning());
  }

  @Test
  void theSmallestHeapWithTheFullDefaultsGetsNoWarning() {
    var limits = new MemoryLimits(MemoryBudget.usableBytes(MemoryBudget.FULL_HEAP_MIB));
    assertEquals(2_500_000, limits.resolve("--accounts", null, STREAM_ACCOUNTS));
    assertEquals(Optional.empty(), limits.warning());
  }

  @Test
  void anOptionThatDoesNotFitIsUsedAndGetsAWarning() {
    assertEquals(2_500_000, small.resolve("--accounts", 2_500_000, STREAM_ACCOUNTS));
    String warning = small.warning().orElseThrow();
    assertTrue(
        warning.matches(".*too small for --accounts 2500000 .default here: 100000.*-Xmx\\d+m"),
        warning);

    var large = new MemoryLimits(4L << 30);
    assertEquals(10_000_000, large.resolve("--accounts", 10_000_000, STREAM_ACCOUNTS));
    assertEquals(Optional.empty(), large.warning());
  }

  @Test
  void aHeapBelowTheMinimumGetsAWarning() {
    String warning = new MemoryLimits(128 << 20).warning().orElseThrow();
    assertTrue(warning.matches(".*128 MiB is below the minimum.*512 MiB.*-Xmx224m"), warning);
  }
}
