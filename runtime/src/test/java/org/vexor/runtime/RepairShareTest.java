package org.vexor.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.junit.jupiter.api.Test;

final class RepairShareTest {

  private long repaired;
  private long others;
  private final RepairShare share = new RepairShare(() -> repaired, () -> others);

  private void run(int seconds, int repairedPercent) {
    for (int i = 0; i < seconds; i++) {
      repaired += repairedPercent;
      others += 100 - repairedPercent;
      share.sample();
    }
  }

  @Test
  void onlyALastingMajorityOfRepairedShredsDegradesTheRow() {
    run(10, 100);
    run(20, 10);
    assertEquals(Optional.empty(), share.problem());
    run(30, 85);
    assertEquals(Optional.empty(), share.problem(), "catching up after an outage");
    run(30, 85);
    assertEquals(
        "repair supplies 85 % of the shreds, and most of them for 56 s",
        share.problem().orElseThrow().reason());
    run(5, 37);
    assertEquals(Optional.empty(), share.problem());
  }
}
