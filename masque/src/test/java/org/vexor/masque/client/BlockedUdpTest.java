package org.vexor.masque.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.DatagramSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.client.ClientStatus.Phase;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.proxy.MasqueProxy;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts;

/// Tests that the client falls back to HTTP/2 when a firewall blocks UDP to the proxy.
@RequiresRoot
final class BlockedUdpTest {
  /// The HTTP/3 handshake timeout. The fallback to HTTP/2 must take less time than this.
  private static final Duration HANDSHAKE_TIMEOUT = ClientTimeouts.DEFAULT.handshake();

  private final TwoHosts hosts = TwoHosts.create("vxudp", VirtualHosts.Options.standard());

  private MasqueClient client(int port) {
    return hosts.client(
        hosts.proxySide().ipv4(),
        port,
        options ->
            options.withTimeouts(
                ClientTimeouts.DEFAULT.withRace(
                    HANDSHAKE_TIMEOUT, Duration.ofMillis(250), Duration.ofMillis(500))));
  }

  /// Adds a firewall rule that silently drops UDP packets to the proxy's port.
  private void blockUdp(int port) {
    Assumptions.assumeTrue(
        List.of("/usr/sbin/nft", "/sbin/nft", "/usr/bin/nft").stream()
            .anyMatch(file -> Path.of(file).toFile().canExecute()),
        "needs the program nft of nftables, to block UDP");
    VirtualHosts.Host host = hosts.proxySide();
    host.run("nft", "add table inet lab");
    host.run("nft", "add chain inet lab in { type filter hook input priority 0; }");
    host.run("nft", "add rule inet lab in udp dport " + port + " drop");
  }

  private void unblockUdp() {
    hosts.proxySide().run("nft", "delete table inet lab");
  }

  /// Waits until the client is in `phase` over `version`, and returns the elapsed time in
  /// milliseconds.
  private static long awaitPhaseMillis(MasqueClient client, Phase phase, HttpVersion version) {
    long startNs = System.nanoTime();
    MasqueLab.await(
        () -> phase + " over " + version + "; current status: " + client.status(),
        () ->
            client.status().phase() == phase
                && client.status().version().filter(version::equals).isPresent());
    return Duration.ofNanos(System.nanoTime() - startNs).toMillis();
  }

  @Test
  void fallsBackToHttp2AndReturnsToHttp3() {
    String address = hosts.proxySide().ipv4();
    try (hosts;
        MasqueProxy proxy = hosts.proxy(address);
        DatagramSocket echo = hosts.echo(address)) {
      int port = proxy.localAddress().getPort();
      UdpTarget target = TwoHosts.target(echo);
      try (MasqueClient unblockedClient = client(port)) {
        long _ = awaitPhaseMillis(unblockedClient, Phase.READY, HttpVersion.HTTP_3);
      }
      blockUdp(port);
      try (MasqueClient client = client(port)) {
        long fallbackMillis = awaitPhaseMillis(client, Phase.DEGRADED, HttpVersion.HTTP_2);
        assertTrue(
            fallbackMillis < HANDSHAKE_TIMEOUT.toMillis(),
            "the fallback took " + fallbackMillis + " ms");
        var recorder = new ClientLab.TunnelRecorder();
        UdpTunnel tunnel = client.open(target, recorder);
        ClientLab.assertEcho(tunnel, recorder, 1_000);
        unblockUdp();
        long _ = awaitPhaseMillis(client, Phase.READY, HttpVersion.HTTP_3);
        MasqueLab.await(
            "the tunnel to migrate to HTTP/3",
            () ->
                tunnel.state() instanceof TunnelState.Open open
                    && open.version() == HttpVersion.HTTP_3);
        ClientLab.assertEcho(tunnel, recorder, 1_000);
        assertEquals(0, tunnel.counters().dropped());
      }
    }
  }
}
