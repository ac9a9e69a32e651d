package org.vexor.gateway.masque;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.vexor.masque.client.TunnelState;
import org.vexor.masque.field.ProxyError;
import org.vexor.masque.field.ProxyStatus;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.uri.UdpTarget;

final class RefusedTunnelTest {
  private static final UdpTarget HERE = UdpTarget.of("a.test:1");
  private static final UdpTarget THERE = UdpTarget.of("b.test:1");
  private static final TunnelState OPEN = new TunnelState.Open(HttpVersion.HTTP_3, true, List.of());

  private final RefusedTunnel refused = new RefusedTunnel();

  @Test
  void wrongCredentialsConcernEveryTunnel() {
    refused.state(HERE, new TunnelState.Refused(407, List.of()));
    assertTrue(refused.last().orElseThrow().affectsAll());
    refused.state(HERE, new TunnelState.Lost("x"));
    assertTrue(refused.last().isPresent());
    refused.state(THERE, OPEN);
    assertTrue(refused.last().isEmpty());
  }

  @Test
  void aTargetIsRefusedUntilItsTunnelOpens() {
    ProxyStatus said = ProxyStatus.failure("p", ProxyError.DESTINATION_IP_PROHIBITED, "private");
    refused.state(HERE, new TunnelState.Refused(403, List.of(said)));
    refused.state(THERE, OPEN);
    assertEquals(HERE, refused.last().orElseThrow().target());
    refused.state(HERE, OPEN);
    assertTrue(refused.last().isEmpty());
  }
}
