package org.vexor.localnet;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class LeaderFaultsTest {
  @Test
  void theFirstWindowHasNoFault() {
    assertArrayEquals(
        new long[] {7, 11},
        LongStream.range(0, 12).filter(new LeaderFaults(1, 0)::aborts).toArray());
    assertArrayEquals(
        new long[] {7, 11},
        LongStream.range(0, 12).filter(new LeaderFaults(0, 1)::isOptimisticParent).toArray());
  }
}
