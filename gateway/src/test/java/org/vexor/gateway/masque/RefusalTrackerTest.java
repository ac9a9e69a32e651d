package org.vexor.gateway.masque;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.vexor.masque.client.TunnelState;
import org.vexor.masque.field.ProxyError;
import org.vexor.masque.field.ProxyStatus;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.proxy.request.Refusal;
import org.vexor.masque.proxy.request.RefusalReason;
import org.vexor.masque.uri.UdpTarget;

final class RefusalTrackerTest {
  private static final UdpTarget TARGET = UdpTarget.of("a.test:1");
  private static final UdpTarget OTHER_TARGET = UdpTarget.of("b.test:1");
  private static final TunnelState OPEN = new TunnelState.Open(HttpVersion.HTTP_3, true, List.of());

  private long nowNs;
  private final RefusalTracker refused = new RefusalTracker(() -> nowNs);

  @Test
  void failsTotallyOnlyWhileEveryFixedTargetFails() {
    refused.setFixedTargets(List.of(TARGET, OTHER_TARGET));
    refused.state(TARGET, new TunnelState.Refused(502, List.of()));
    assertTrue(refused.totalFailure().isEmpty());
    refused.state(OTHER_TARGET, new TunnelState.Refused(502, List.of()));
    nowNs += Duration.ofSeconds(30).toNanos();
    assertEquals(TARGET, refused.totalFailure().orElseThrow().target());
    refused.state(OTHER_TARGET, OPEN);
    assertTrue(refused.totalFailure().isEmpty());
  }

  @Test
  void aLossOutlastsTheReopeningForAFewSeconds() {
    refused.setFixedTargets(List.of(TARGET));
    refused.state(TARGET, new TunnelState.Lost("reset"));
    refused.state(TARGET, OPEN);
    assertEquals("reset", refused.totalFailure().orElseThrow().reason());
    nowNs += Duration.ofSeconds(12).toNanos();
    assertTrue(refused.totalFailure().isEmpty());
  }

  @Test
  void withoutFixedTargetsOnlyRecentlyRejectedCredentialsFailTotally() {
    refused.state(TARGET, new TunnelState.Refused(502, List.of()));
    assertTrue(refused.totalFailure().isEmpty());
    refused.state(TARGET, new TunnelState.Refused(407, List.of()));
    assertTrue(refused.totalFailure().isPresent());
    nowNs += Duration.ofSeconds(12).toNanos();
    assertTrue(refused.totalFailure().isEmpty());
  }

  @Test
  void wrongCredentialsConcernEveryTunnel() {
    refused.state(TARGET, new TunnelState.Refused(407, List.of()));
    assertTrue(refused.last().orElseThrow().affectsAll());
    refused.state(TARGET, new TunnelState.Lost("x"));
    assertTrue(refused.last().isPresent());
    refused.state(OTHER_TARGET, OPEN);
    assertTrue(refused.last().isEmpty());
  }

  @Test
  void aTargetIsRefusedUntilItsTunnelOpens() {
    ProxyStatus status = ProxyStatus.failure("p", ProxyError.DESTINATION_IP_PROHIBITED, "private");
    refused.state(TARGET, new TunnelState.Refused(403, List.of(status)));
    refused.state(OTHER_TARGET, OPEN);
    assertEquals(TARGET, refused.last().orElseThrow().target());
    refused.state(TARGET, OPEN);
    assertTrue(refused.last().isEmpty());
  }

  @Test
  void aTransportThatIsNotOfferedIsNoTotalFailure() {
    refused.state(TARGET, new TunnelState.Refused(403, List.of()));
    assertTrue(refused.totalFailure().isEmpty());
  }

  @Test
  void severalUnreachableHostsInARowAreTheProxysFailure() {
    ResponseHead unroutable = Refusal.of(RefusalReason.UNROUTABLE, "").response("proxy");
    for (String target : List.of("a.test:1", "a.test:2", "b.test:1")) {
      refused.tcpResponse(target, unroutable);
    }
    refused.tcpResponse(
        "c.test:1", Refusal.of(RefusalReason.CONNECTION_REFUSED, "").response("proxy"));
    assertTrue(refused.egressFailure().isEmpty());

    refused.tcpResponse("c.test:1", Refusal.of(RefusalReason.DNS_ERROR, "").response("proxy"));
    assertTrue(refused.egressFailure().orElseThrow().reason().contains("dns_error"));

    nowNs += Duration.ofSeconds(12).toNanos();
    refused.tcpResponse("a.test:1", unroutable);
    assertTrue(refused.egressFailure().isEmpty(), "one host that is retried proves nothing");
    refused.tcpResponse("b.test:1", unroutable);
    refused.tcpResponse("c.test:1", unroutable);
    assertTrue(refused.egressFailure().isPresent());

    refused.trafficSucceeded();
    assertTrue(refused.egressFailure().isEmpty());
  }

  @Test
  void newFlowsFailOnlyIfTheirTargetIsKnownToRespond() {
    refused.setFixedTargets(List.of(TARGET));
    openThreeFlows(TARGET);
    assertTrue(refused.egressFailure().isEmpty(), "the traffic may be one-way");
    refused.trafficSucceeded();
    openThreeFlows(TARGET);
    assertEquals(
        "no destination responds: no response from a.test:1",
        refused.egressFailure().orElseThrow().reason());
  }

  @Test
  void withoutFixedTargetsOnlyDnsQueriesExpectAResponse() {
    refused.trafficSucceeded();
    openThreeFlows(TARGET);
    assertTrue(refused.egressFailure().isEmpty());
    openThreeFlows(UdpTarget.of("resolver.test:53"));
    assertTrue(refused.egressFailure().isPresent());
  }

  private void openThreeFlows(UdpTarget target) {
    for (int i = 0; i < 3; i++) {
      refused.onNewFlow(target);
    }
  }
}
