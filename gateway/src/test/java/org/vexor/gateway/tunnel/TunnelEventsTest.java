package org.vexor.gateway.tunnel;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.masque.client.TunnelCounters;
import org.vexor.masque.client.TunnelState;
import org.vexor.masque.client.UdpTunnel;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.uri.UdpTarget;

final class TunnelEventsTest {
  @ParameterizedTest
  @ValueSource(longs = {0, 1})
  void aReopenedFlowThatHasHadAResponseIsNotUnanswered(long received) {
    var tunnel =
        (UdpTunnel)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {UdpTunnel.class},
                (_, _, _) -> new TunnelCounters(1, 1, 0, received, 0, 0, 0, Map.of(), 2));
    var events = new TunnelEvents("proxy.test", _ -> {});
    for (int flow = 0; flow < 3; flow++) {
      events.udpState(
          UdpTarget.of("resolver.test:53"),
          tunnel,
          new TunnelState.Open(HttpVersion.HTTP_3, true, List.of()));
    }
    assertEquals(received == 0, events.requests().egressFailure().isPresent());
  }
}
