package org.vexor.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.ComponentStatus.State;

final class RepairShareTest {
  private static final ComponentStatus READY =
      new ComponentStatus("TVU", State.READY, "port 1", "", "");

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
    assertEquals(READY, share.apply(READY));
    run(30, 85);
    assertEquals(State.DEGRADED, share.apply(READY).state());
    assertEquals("port 1; repair supplies 85 % of the shreds", share.apply(READY).reason());
    run(30, 37);
    assertEquals(READY, share.apply(READY));
  }
}
