package org.vexor.gateway.masque;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.masque.client.TunnelState;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.proxy.request.Refusal;
import org.vexor.masque.proxy.request.RefusalReason;
import org.vexor.masque.uri.UdpTarget;

final class RequestHealthTest {
  private static final UdpTarget TARGET = UdpTarget.of("a.test:1");
  private static final UdpTarget OTHER_TARGET = UdpTarget.of("b.test:1");
  private static final TunnelState OPEN = new TunnelState.Open(HttpVersion.HTTP_3, true, List.of());

  private long nowNs;
  private final RequestHealth requests = new RequestHealth(() -> nowNs);

  private void pass(int seconds) {
    nowNs += Duration.ofSeconds(seconds).toNanos();
  }

  private void refuse(String target, RefusalReason reason) {
    requests.onTcpResponse(target, Refusal.of(reason, "").response("proxy"));
  }

  @Test
  void aFixedTargetIsRefusedUntilItsTunnelOpens() {
    requests.setFixedTargets(List.of(TARGET, OTHER_TARGET));
    requests.onState(TARGET, new TunnelState.Refused(403, List.of()));
    requests.onState(OTHER_TARGET, OPEN);
    pass(30);
    requests.onTraffic();
    assertEquals("a.test:1", requests.refusal().orElseThrow().target());
    requests.onState(TARGET, OPEN);
    assertTrue(requests.refusal().isEmpty());
  }

  @Test
  void aLossOutlastsTheReopeningForAFewSeconds() {
    requests.setFixedTargets(List.of(TARGET));
    requests.onState(TARGET, new TunnelState.Lost("reset"));
    requests.onState(TARGET, OPEN);
    assertTrue(requests.egressFailure().orElseThrow().reason().endsWith("a.test:1: reset"));
    pass(12);
    assertTrue(requests.egressFailure().isEmpty());
  }

  @ParameterizedTest
  @CsvSource({"1, 2, false", "2, 1, true"})
  void refusalsCountOnlyIfTheyAreTheMajority(int refusals, int successes, boolean isDegraded) {
    for (int second = 0; second < 60; second++) {
      pass(1);
      IntStream.range(0, refusals).forEach(_ -> refuse("a.test:1", RefusalReason.PROHIBITED));
      IntStream.range(0, successes).forEach(_ -> requests.onState(OTHER_TARGET, OPEN));
      assertEquals(isDegraded && second > 15, requests.refusal().isPresent(), "second " + second);
    }
  }

  @Test
  void aRefusalExpiresInAnIdleClient() {
    refuse("a.test:1", RefusalReason.PROHIBITED);
    assertTrue(requests.egressFailure().isEmpty(), "the proxy works as it is configured");
    pass(32);
    assertTrue(requests.refusal().isEmpty());
  }

  @Test
  void oneUnreachableHostIsAFailureUntilAnyDestinationResponds() {
    refuse("a.test:1", RefusalReason.CONNECTION_REFUSED);
    assertTrue(requests.egressFailure().isEmpty());
    for (int call = 0; call < 3; call++) {
      refuse("a.test:1", RefusalReason.UNROUTABLE);
      pass(10);
      assertTrue(requests.egressFailure().orElseThrow().reason().contains("a.test:1"));
    }
    assertTrue(requests.refusal().isPresent());
    requests.onTraffic();
    assertTrue(requests.egressFailure().isEmpty());
    assertTrue(requests.refusal().isEmpty());
  }

  @Test
  void newFlowsFailOnlyIfTheirTargetIsKnownToRespond() {
    requests.setFixedTargets(List.of(TARGET));
    openThreeFlows(TARGET);
    assertTrue(requests.egressFailure().isEmpty(), "the traffic may be one-way");
    requests.onTraffic();
    openThreeFlows(TARGET);
    assertEquals(
        "no destination responds: no response from a.test:1",
        requests.egressFailure().orElseThrow().reason());
  }

  @Test
  void withoutFixedTargetsOnlyDnsQueriesExpectAResponse() {
    requests.onTraffic();
    openThreeFlows(TARGET);
    assertTrue(requests.egressFailure().isEmpty());
    openThreeFlows(UdpTarget.of("resolver.test:53"));
    assertTrue(requests.egressFailure().isPresent());
  }

  private void openThreeFlows(UdpTarget target) {
    for (int i = 0; i < 3; i++) {
      requests.onNewFlow(target);
    }
  }
}
