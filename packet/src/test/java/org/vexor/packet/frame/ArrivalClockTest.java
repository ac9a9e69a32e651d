package org.vexor.packet.frame;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ArrivalClockTest {
  private static final long SECOND_NS = 1_000_000_000;

  private long nowNs = 5 * SECOND_NS;
  private long offsetNs = 1_800_000_000 * SECOND_NS;

  /// How long the thread is preempted before and after it reads the wall clock.
  private long preemptionNs;

  private final ArrivalClock clock = new ArrivalClock(() -> nowNs, this::readWallClock);

  private long readWallClock() {
    nowNs += 2 * preemptionNs;
    return nowNs - preemptionNs + offsetNs;
  }

  @Test
  void preemptionAddsNoError() {
    preemptionNs = 4_000_000;
    long arrivalNs = nowNs;
    nowNs += SECOND_NS;
    assertEquals(arrivalNs, clock.arrivalNs(arrivalNs + offsetNs, nowNs));
  }

  @ParameterizedTest
  @ValueSource(longs = {-3_600 * SECOND_NS, -SECOND_NS, 3_600 * SECOND_NS})
  void followsAStepOfTheWallClock(long stepNs) {
    long timestampBeforeStepNs = nowNs + offsetNs;
    offsetNs += stepNs;
    nowNs += 1_000;
    // A step forwards cannot be told from a suspension of the host.
    assertEquals(
        stepNs > 0 ? nowNs - 60 * SECOND_NS : nowNs, clock.arrivalNs(timestampBeforeStepNs, nowNs));
    assertEquals(nowNs - 300, clock.arrivalNs(nowNs - 300 + offsetNs, nowNs));
  }

  @Test
  void aDatagramFromBeforeALongPauseIsAMinuteOld() {
    long timestampNs = nowNs + offsetNs;
    nowNs += 70 * SECOND_NS;
    assertEquals(nowNs - 60 * SECOND_NS, clock.arrivalNs(timestampNs, nowNs));
  }

  @Test
  void aMissingTimestampGivesTheTimeOfTheBatch() {
    assertEquals(nowNs, clock.arrivalNs(0, nowNs));
    assertEquals(nowNs, ArrivalClock.ifPlausible(0, nowNs));
  }
}
