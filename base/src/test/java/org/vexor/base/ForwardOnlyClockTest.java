package org.vexor.base;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class ForwardOnlyClockTest {
  @Test
  void continuesAfterABackwardStep() {
    var unixMs = new AtomicLong(1_800_000_000_000L);
    var clock = new ForwardOnlyClock(unixMs::get);
    unixMs.addAndGet(5);
    assertEquals(5_000_000, clock.getAsLong());
    unixMs.addAndGet(-3_600_000);
    assertEquals(5_000_000, clock.getAsLong());
    unixMs.addAndGet(2);
    assertEquals(7_000_000, clock.getAsLong());
  }
}
