package org.vexor.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class HeapTrimmerTest {
  private long usedMib;
  private int collections;

  private void collect() {
    collections++;
    usedMib = 100;
  }

  /// The trimmer collects when the usage exceeds 48 MiB plus twice the usage after the previous
  /// collection. That usage is 0 at first, and 100 MiB after each collection. Each step holds the
  /// heap usage in MiB and the expected total number of collections.
  @Test
  void collectsOnlyWhenUsageOutgrowsTheLiveData() {
    var trimmer = new HeapTrimmer(() -> usedMib << 20, this::collect);
    long[][] steps = {{48, 0}, {120, 1}, {248, 1}, {249, 2}, {200, 2}};
    for (long[] step : steps) {
      usedMib = step[0];
      trimmer.check();
      assertEquals(step[1], collections, step[0] + " MiB");
    }
  }
}
