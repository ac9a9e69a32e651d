package org.vexor.packet.xdp.device;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class OverflowBalanceTest {
  private final OverflowBalance balance = new OverflowBalance(() -> 1_000);

  private long lostInTenSeconds(String engine, int packetsPerSecond, boolean isDrained) {
    return IntStream.range(0, 10)
        .mapToLong(_ -> balance.report(engine, packetsPerSecond, isDrained).lost())
        .sum();
  }

  @Test
  void otherTrafficDoesNotPostponeALoss() {
    assertEquals(996, lostInTenSeconds("only", 1, true));
  }

  @Test
  void nothingIsLostWhileASocketMayHoldIt() {
    balance.add("behind");
    assertEquals(0, lostInTenSeconds("idle", 0, true));
    assertEquals(0, lostInTenSeconds("behind", 0, false));
    assertEquals(0, lostInTenSeconds("behind", 1_000, true));
  }
}
