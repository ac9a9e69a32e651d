package org.vexor.masque.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.Unpooled;
import java.net.DatagramSocket;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.RecordedTunnel;
import org.vexor.masque.proxy.MasqueProxy;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts;

/// Tests path MTU discovery with default settings, and tunnels over IPv6.
@RequiresRoot
final class PathMtuTest {
  private static final long RETRY_INTERVAL_NS = 50_000_000;

  private static TwoHosts hosts(int mtu) {
    return TwoHosts.create("vxmtu", new VirtualHosts.Options(1, mtu, true, true));
  }

  @ParameterizedTest
  @CsvSource({"1500, 1350", "1400, 1300", "1280, 1200"})
  void discoversThePathMtu(int mtu, int payloadBytes) {
    try (TwoHosts hosts = hosts(mtu);
        MasqueProxy proxy = hosts.proxy(hosts.proxySide().ipv4());
        DatagramSocket echo = hosts.echo(hosts.proxySide().ipv4());
        MasqueClient client =
            hosts.client(
                hosts.proxySide().ipv4(),
                proxy.localAddress().getPort(),
                options -> options.withVersions(HttpVersion.HTTP_3))) {
      var recorder = new ClientLab.TunnelRecorder();
      UdpTunnel tunnel = client.open(TwoHosts.target(echo), recorder);
      ClientLab.awaitOpen(tunnel);
      // Keep resending, because payloads are dropped until path MTU discovery has raised the
      // tunnel's maximum payload size.
      var lastSentNs = new AtomicLong(System.nanoTime() - RETRY_INTERVAL_NS);
      MasqueLab.await(
          () -> "an echo of " + payloadBytes + " bytes: " + tunnel.counters(),
          () -> {
            if (System.nanoTime() - lastSentNs.get() >= RETRY_INTERVAL_NS) {
              lastSentNs.set(System.nanoTime());
              boolean _ = tunnel.send(Unpooled.wrappedBuffer(RecordedTunnel.bytes(payloadBytes)));
            }
            return !recorder.received.isEmpty();
          });
      assertEquals(payloadBytes, recorder.received.remove().length);
    }
  }

  @ParameterizedTest
  @EnumSource
  void carriesIpv6OverIpv6(HttpVersion version) {
    try (TwoHosts hosts = hosts(1500);
        MasqueProxy proxy = hosts.proxy(hosts.proxySide().ipv6());
        DatagramSocket echo = hosts.echo(hosts.proxySide().ipv6());
        MasqueClient client =
            hosts.client(
                hosts.proxySide().ipv6(),
                proxy.localAddress().getPort(),
                options -> options.withVersions(version))) {
      var recorder = new ClientLab.TunnelRecorder();
      UdpTunnel tunnel = client.open(TwoHosts.target(echo), recorder);
      ClientLab.awaitOpen(tunnel);
      ClientLab.assertEcho(tunnel, recorder, 1_000);
    }
  }
}
