package org.vexor.solana.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.vexor.solana.rpc.RateLimiter.Caller;

final class RateLimiterTest {
  private long nowNs;
  private final RateLimiter limiter = new RateLimiter(true, () -> nowNs);

  private long permits(String method, Caller caller) {
    return IntStream.range(0, 200).filter(_ -> limiter.tryAcquire(method, caller).isZero()).count();
  }

  @Test
  void theClientsOfAProxyLeavePermitsForTheNode() {
    assertEquals(24, permits("a", Caller.PROXY));
    assertEquals(8, permits("a", Caller.ORDINARY));
  }

  @Test
  void limitsCallsPerMethodAndInTotalWithAReserve() {
    assertEquals(32, permits("a", Caller.ORDINARY));
    assertEquals(6, permits("a", Caller.PRIORITY));
    assertEquals(32, permits("b", Caller.ORDINARY));
    assertEquals(10, permits("c", Caller.ORDINARY));
    assertEquals(15, permits("d", Caller.PRIORITY));
    nowNs += limiter.tryAcquire("a", Caller.ORDINARY).toNanos();
    assertEquals(32, permits("a", Caller.ORDINARY));
  }

  @Test
  void theNodesOwnPollsLeaveItsClientsTheirShare() {
    for (int second = 0; second < 60; second++) {
      assertTrue(limiter.tryAcquire("a", Caller.PROXY).isZero(), "second " + second);
      assertTrue(second < 20 || limiter.tryAcquire("a", Caller.PROXY).isZero(), "second " + second);
      long _ = second < 10 ? 0 : permits("a", Caller.ORDINARY);
      nowNs += 1_000_000_000L;
    }
  }

  @Test
  void limitsBytes() {
    limiter.received(90_000_000);
    assertEquals(Duration.ofSeconds(30), limiter.tryAcquire("a", Caller.ORDINARY));
    assertEquals(Duration.ZERO, limiter.tryAcquire("a", Caller.PRIORITY));
  }

  @Test
  void appliesToThePublicEndpointsOnly() {
    assertTrue(RpcUrl.parse("mainnet-beta").isPublicEndpoint());
    assertFalse(RpcUrl.parse("localhost").isPublicEndpoint());
  }
}
