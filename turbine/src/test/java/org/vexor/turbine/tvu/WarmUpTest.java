package org.vexor.turbine.tvu;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class WarmUpTest {
  @ParameterizedTest
  @EnumSource(ThreadingMode.class)
  void completesBlocksAndStopsOnRequest(ThreadingMode threading) {
    var polls = new AtomicInteger();
    // The third round is a flood.
    assertEquals(12, WarmUp.runBriefly(threading, () -> polls.incrementAndGet() > 3));
    assertEquals(0, WarmUp.run(threading, () -> true));
  }
}
