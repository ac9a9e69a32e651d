package org.vexor.serve.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class CallLimiterTest {
  private final CallLimiter<String> limiter = new CallLimiter<>(512);

  private long acquireAll(String method) {
    return IntStream.range(0, 1_000).filter(_ -> limiter.tryAcquire(method)).count();
  }

  @Test
  void oneMethodCannotLockOutTheOthers() {
    assertEquals(512, acquireAll("getProgramAccounts"));
    assertEquals(32, acquireAll("getSlot"));
    limiter.release("getSlot");
    assertEquals(0, acquireAll("getProgramAccounts"));
    assertEquals(1, acquireAll("getSlot"));
  }

  @Test
  void boundsAllMethodsTogetherAndReusesPermits() {
    assertEquals(768, IntStream.range(0, 20).mapToLong(i -> acquireAll("method" + i)).sum());
    IntStream.range(0, 512).forEach(_ -> limiter.release("method0"));
    assertEquals(256, acquireAll("method0"));
  }
}
