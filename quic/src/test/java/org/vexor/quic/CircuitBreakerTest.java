package org.vexor.quic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Offers ten datagrams per millisecond to a path without a queue, whose losses show 80 ms later.
final class CircuitBreakerTest {
  private static final int BYTES = 1_000;
  private static final int OFFERED = 10;
  private static final int RTT_MS = 80;
  private static final long MS = 1_000_000;

  private final Pacer pacer = new Pacer(Pacer.NO_LIMIT, 0);
  private final CircuitBreaker breaker = new CircuitBreaker(pacer, 0);
  private final Queue<Double> losses = new ArrayDeque<>(Collections.nCopies(RTT_MS, 0.0));
  private long nowNs;
  private long sent;
  private double lost;

  /// Returns the datagrams that were sent per millisecond.
  private double run(int milliseconds, int capacity, double randomLoss) {
    long before = sent;
    for (int i = 0; i < milliseconds; i++) {
      nowNs += MS;
      lost += losses.remove();
      if (breaker.isSampleDue(nowNs)) {
        breaker.sample(sent * BYTES, (long) (lost * BYTES), RTT_MS * MS, nowNs);
      }
      int count = 0;
      while (count < OFFERED && pacer.acquire(BYTES, nowNs) == 0) {
        count++;
      }
      sent += count;
      losses.add(Math.max(count - capacity, count * randomLoss));
    }
    return (sent - before) / (double) milliseconds;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4, 8})
  void followsABottleneckThatComesAndGoes(int capacity) {
    assertEquals(OFFERED, run(1_000, OFFERED, 0));
    double _ = run(2_000, capacity, 0);
    double share = run(10_000, capacity, 0) / capacity;
    assertTrue(share > 0.9 && share < 1.2, "sent " + share + " times the capacity");
    double _ = run(3_000, OFFERED, 0);
    assertEquals(OFFERED, run(1_000, OFFERED, 0));
  }

  @Test
  void toleratesRandomLossAndAShortOutage() {
    assertEquals(OFFERED, run(10_000, OFFERED, 0.03));
    assertEquals(OFFERED, run(20, 0, 0));
    assertEquals(OFFERED, run(1_000, OFFERED, 0));
  }
}
