package org.vexor.tpu.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.LongRange;
import net.jqwik.api.constraints.Size;

/// Tests that [HandshakeLimiter] stays within a leader's limit of 8 handshakes per minute.
final class HandshakeLimiterTest {
  private static final InetSocketAddress DESTINATION = loopbackAddress(9);
  private static final long MINUTE_NS = 60_000_000_000L;
  private static final int LEADER_LIMIT_PER_MINUTE = 8;

  private static InetSocketAddress loopbackAddress(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  @Property
  void neverExceedsALeadersRateLimit(
      @ForAll @Size(max = 200) List<@LongRange(min = 0, max = 20_000_000_000L) Long> pausesNs) {
    HandshakeLimiter limiter = new HandshakeLimiter();
    List<Long> startsNs = new ArrayList<>();
    // Start below zero, because System.nanoTime() can be negative.
    long nowNs = -5;
    for (long pauseNs : pausesNs) {
      nowNs += pauseNs;
      long startNs = nowNs + limiter.reserve(DESTINATION, nowNs).toNanos();
      startsNs.add(startNs);
      long handshakesInLastMinute =
          startsNs.stream().filter(earlierStartNs -> startNs - earlierStartNs < MINUTE_NS).count();
      assertTrue(
          handshakesInLastMinute <= LEADER_LIMIT_PER_MINUTE,
          () -> "too many handshakes within one minute: " + handshakesInLastMinute);
    }
  }

  @Property
  void aBurstIsNotDelayed(@ForAll long nowNs) {
    HandshakeLimiter limiter = new HandshakeLimiter();
    for (int i = 0; i < 4; i++) {
      assertEquals(0, limiter.reserve(DESTINATION, nowNs).toNanos());
    }
    assertTrue(limiter.reserve(DESTINATION, nowNs).toNanos() > 0);
    assertEquals(0, limiter.reserve(loopbackAddress(10), nowNs).toNanos());
  }
}
