package org.vexor.masque.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.ProxyClient;
import org.vexor.masque.TcpRelay;
import org.vexor.masque.UdpRelay;
import org.vexor.masque.client.ClientOptions;
import org.vexor.masque.client.TunnelState;
import org.vexor.masque.client.UdpTunnel;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.proxy.access.AccessList;
import org.vexor.masque.proxy.limit.ProxyLimits;
import org.vexor.masque.uri.UriTemplate;
import org.vexor.testkit.net.FreePorts;

/// Tests that UDP tunnels and bound ports return to HTTP/3.
final class TunnelMoveTest {
  @ParameterizedTest
  @EnumSource(names = {"HTTP_2", "HTTP_1_1"})
  void tunnelsLeaveTheFallback(HttpVersion fallback) throws Exception {
    try (var proxyLab = new ProxyLab();
        var lab = new MasqueLab()) {
      MasqueProxy proxy =
          proxyLab.startWithBoundUdp(
              ProxyLab.settings(AccessList.allowAll(), ProxyLimits.DEFAULT, ProxyLab.LOOPBACK),
              MasqueLab.serverTls(),
              Optional.empty(),
              "127.0.0.1");
      int port = proxy.localAddress().getPort();
      UdpRelay udp = lab.register(UdpRelay.start(FreePorts.reserve(), port), UdpRelay::close);
      var _ =
          lab.register(
              TcpRelay.start(lab.loops(), udp.port(), port, Duration.ZERO), TcpRelay::close);
      udp.outage(true);
      var template = UriTemplate.ofProxy("https://127.0.0.1:" + udp.port());
      ProxyClient client =
          lab.register(
              ProxyClient.start(
                  ClientOptions.of(template, MasqueLab.clientTls())
                      .withVersions(HttpVersion.HTTP_3, fallback)),
              ProxyClient::close);
      List<UdpTunnel> tunnels =
          List.of(client.udp("127.0.0.1:9", _ -> {}), client.client().bind((_, _) -> {}));
      tunnels.forEach(tunnel -> awaitOpenOver(tunnel, fallback));
      udp.outage(false);
      tunnels.forEach(tunnel -> awaitOpenOver(tunnel, HttpVersion.HTTP_3));
      MasqueLab.await("the old tunnels to close", () -> proxy.counters().openTunnels().size() == 2);
      tunnels.forEach(tunnel -> assertEquals(2, tunnel.counters().opened()));
    }
  }

  private static void awaitOpenOver(UdpTunnel tunnel, HttpVersion version) {
    MasqueLab.await(
        () -> tunnel + " to open over " + version + "; current state: " + tunnel.state(),
        () -> tunnel.state() instanceof TunnelState.Open open && open.version() == version);
  }
}
