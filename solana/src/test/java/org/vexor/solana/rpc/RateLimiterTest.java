package org.vexor.solana.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RateLimiterTest {
  private long nowNs;
  private final RateLimiter limiter = new RateLimiter(true, () -> nowNs);

  private long permits(String method, boolean hasPriority) {
    return IntStream.range(0, 200)
        .filter(_ -> limiter.tryAcquire(method, hasPriority).isZero())
        .count();
  }

  @Test
  void limitsCallsPerMethodAndInTotalWithAReserve() {
    assertEquals(32, permits("a", false));
    assertEquals(6, permits("a", true));
    assertEquals(32, permits("b", false));
    assertEquals(10, permits("c", false));
    assertEquals(15, permits("d", true));
    nowNs += limiter.tryAcquire("a", false).toNanos();
    assertEquals(32, permits("a", false));
  }

  @Test
  void limitsBytes() {
    limiter.received(90_000_000);
    assertEquals(Duration.ofSeconds(30), limiter.tryAcquire("a", false));
    assertEquals(Duration.ZERO, limiter.tryAcquire("a", true));
  }

  @Test
  void appliesToThePublicEndpointsOnly() {
    assertTrue(RpcUrl.parse("mainnet-beta").isPublicEndpoint());
    assertFalse(RpcUrl.parse("localhost").isPublicEndpoint());
  }
}
