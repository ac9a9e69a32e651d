package org.vexor.solana.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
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
  void spreadsAPollersCallsOverTheLimitThatTheServerStates() {
    limiter.onMethodLimit("a", 10);
    List<Long> callsMs = new ArrayList<>();
    for (; nowNs < 12_000_000_000L; nowNs += 50_000_000) {
      if (limiter.tryAcquire("a", Caller.ORDINARY).isZero()) {
        callsMs.add(nowNs / 1_000_000);
      }
    }
    assertEquals(LongStream.range(0, 10).map(i -> i * 1_250).boxed().toList(), callsMs);
    assertEquals(32, permits("b", Caller.ORDINARY));
  }

  @Test
  void twoPollersShareOneAllowanceWithAWallet() {
    limiter.onMethodLimit("a", 10);
    long polls = 0;
    long byWallet = 0;
    long own = 0;
    for (int step = 0; step < 500; step++, nowNs += 200_000_000) {
      own += permits("a", Caller.ORDINARY);
      polls += step % 5 == 0 ? permits("a", Caller.PROXY_POLL) : 0;
      byWallet += step % 20 == 7 && limiter.tryAcquire("a", Caller.PROXY).isZero() ? 1 : 0;
    }
    assertTrue(
        polls >= 22 && byWallet >= 23 && own >= 10 && polls + byWallet + own <= 90,
        List.of(polls, byWallet, own)::toString);
  }

  @Test
  void anotherProviderIsLimitedOnlyWhereItStatesALimit() {
    var provider = new RateLimiter(false, () -> nowNs);
    provider.onMethodLimit("a", 1);
    for (int i = 0; i < 500; i++) {
      assertEquals(i == 0, provider.tryAcquire("a", Caller.ORDINARY).isZero());
      assertEquals(Duration.ZERO, provider.tryAcquire("a", Caller.PROXY));
      assertFalse(provider.tryAcquire("a", Caller.PROXY_POLL).isZero());
      assertEquals(Duration.ZERO, provider.tryAcquire("b", Caller.ORDINARY));
    }
  }

  @Test
  void aRefusalPausesOtherMethodsOnlyIfTheLimitIsTheEndpoints() {
    Duration pause = Duration.ofSeconds(10);
    limiter.pause("a", pause, false);
    limiter.pause("b", pause, true);
    assertEquals(pause, limiter.remainingPause("a"));
    assertEquals(Duration.ZERO, limiter.remainingPause("c"));
    limiter.pause("c", pause, false);
    assertEquals(pause, limiter.remainingPause("d"));
    nowNs += pause.toNanos();
    limiter.pause("a", pause, false);
    assertEquals(Duration.ZERO, limiter.remainingPause("d"));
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
