package org.vexor.masque.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.TcpRelay;
import org.vexor.masque.UdpRelay;
import org.vexor.masque.client.ClientStatus.Phase;
import org.vexor.masque.client.ClientTimeouts;
import org.vexor.masque.client.TunnelListener;
import org.vexor.masque.client.TunnelState;
import org.vexor.masque.client.UdpTunnel;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.uri.UdpTarget;

/// Tests that tunnels survive temporary outages and changes of the network path to the proxy.
final class OutageTest {
  /// Short timeouts, so that the client detects an outage quickly.
  private static final ClientTimeouts SHORT_TIMEOUTS =
      new ClientTimeouts(
          Duration.ofSeconds(3),
          Duration.ofMillis(250),
          Duration.ofMillis(100),
          Duration.ofSeconds(1),
          Duration.ofSeconds(30),
          Duration.ofMillis(300),
          Duration.ofMillis(50),
          Duration.ofMillis(200));

  private @Nullable UdpRelay udpRelay;
  private @Nullable TcpRelay tcpRelay;

  private ListenerLab lab(HttpVersion version) throws IOException {
    return lab(version, SHORT_TIMEOUTS);
  }

  private ListenerLab lab(HttpVersion version, ClientTimeouts timeouts) throws IOException {
    return new ListenerLab(
        options -> options.withVersions(version).withTimeouts(timeouts),
        (lab, port) -> {
          if (version == HttpVersion.HTTP_3) {
            udpRelay = lab.register(UdpRelay.start(0, port), UdpRelay::close);
            return udpRelay.port();
          }
          tcpRelay =
              lab.register(TcpRelay.start(lab.loops(), 0, port, Duration.ZERO), TcpRelay::close);
          return tcpRelay.port();
        });
  }

  private void setOutage(boolean isOutage) {
    if (udpRelay != null) {
      udpRelay.outage(isOutage);
    }
    if (tcpRelay != null) {
      tcpRelay.setPaused(isOutage);
    }
  }

  private static void awaitPhase(ListenerLab lab, Phase expectedPhase) {
    MasqueLab.await(
        () -> "phase " + expectedPhase + "; current status: " + lab.client.status(),
        () -> lab.client.status().phase() == expectedPhase);
  }

  @ParameterizedTest
  @EnumSource(names = {"HTTP_3", "HTTP_2"})
  void openTunnelsSurviveAnOutage(HttpVersion version) throws Exception {
    try (ListenerLab lab = lab(version);
        var target = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      SocksServer front = TransferTest.front(lab);
      UdpTunnel tunnel =
          lab.client.open(
              UdpTarget.of("127.0.0.1:" + lab.echo.getLocalPort()),
              new TunnelListener() {
                @Override
                public void payload(UdpTunnel sourceTunnel, io.netty.buffer.ByteBuf payload) {}
              });
      MasqueLab.await(
          "the UDP tunnel to be open", () -> tunnel.state() instanceof TunnelState.Open);
      try (Socket applicationSocket = TransferTest.connect(front, target);
          Socket targetSocket = target.accept()) {
        for (int round = 0; round < 2; round++) {
          setOutage(true);
          awaitPhase(lab, Phase.UNREACHABLE);
          // The tunnel may still be on an earlier connection, which times out separately.
          MasqueLab.await(
              "the UDP tunnel to be lost", () -> tunnel.state() instanceof TunnelState.Lost);
          applicationSocket.getOutputStream().write(round);
          setOutage(false);
          awaitPhase(lab, Phase.READY);
          assertEquals(round, targetSocket.getInputStream().read());
          targetSocket.getOutputStream().write(round);
          assertEquals(round, applicationSocket.getInputStream().read());
          MasqueLab.await(
              "the UDP tunnel to be open", () -> tunnel.state() instanceof TunnelState.Open);
        }
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"HTTP_3", "HTTP_2"})
  void closingTheClientResetsAnUploadAtTheTarget(HttpVersion version) throws Exception {
    try (ListenerLab lab = lab(version);
        var target = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      SocksServer front = TransferTest.front(lab);
      try (Socket applicationSocket = TransferTest.connect(front, target);
          Socket targetSocket = target.accept()) {
        Thread sender =
            Thread.startVirtualThread(
                () -> {
                  try {
                    applicationSocket.getOutputStream().write(new byte[50_000_000]);
                  } catch (IOException _) {
                    // Expected: the connection is reset.
                  }
                });
        assertEquals(100_000, targetSocket.getInputStream().readNBytes(100_000).length);
        lab.client.close();
        assertThrows(
            SocketException.class,
            () -> targetSocket.getInputStream().transferTo(OutputStream.nullOutputStream()));
        sender.join();
      }
    }
  }

  @Test
  void aDownloadSurvivesNatRebinding() throws Exception {
    int downloadBytes = 8_000_000;
    try (ListenerLab lab = lab(HttpVersion.HTTP_3, ClientTimeouts.DEFAULT);
        var target = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      SocksServer front = TransferTest.front(lab);
      try (Socket applicationSocket = TransferTest.connect(front, target);
          Socket targetSocket = target.accept()) {
        Thread sender =
            Thread.startVirtualThread(
                () -> {
                  try {
                    targetSocket.getOutputStream().write(new byte[downloadBytes]);
                    targetSocket.shutdownOutput();
                  } catch (IOException e) {
                    throw new UncheckedIOException(e);
                  }
                });
        InputStream in = applicationSocket.getInputStream();
        for (int rebinds = 0; rebinds < 3; rebinds++) {
          assertEquals(1_000_000, in.readNBytes(1_000_000).length);
          Objects.requireNonNull(udpRelay).rebind();
        }
        assertEquals(downloadBytes - 3_000_000, in.transferTo(OutputStream.nullOutputStream()));
        sender.join();
      }
    }
  }

  /// After the path MTU shrinks, transfers succeed only once the loss of the larger packets is
  /// detected (black hole detection, RFC 8899 §4.3).
  @Test
  void recoversWhenThePathMtuShrinks() throws Exception {
    try (ListenerLab lab = lab(HttpVersion.HTTP_3);
        var target = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      SocksServer front = TransferTest.front(lab);
      assertEquals(
          TransferTest.expectedOutcome(TransferTest.Transfer.DOWN),
          TransferTest.transfer(front, target, TransferTest.Transfer.DOWN));
      Objects.requireNonNull(udpRelay).limitSize(1_300);
      MasqueLab.await(
          "a download to complete",
          () ->
              TransferTest.transfer(front, target, TransferTest.Transfer.DOWN)
                  .equals(TransferTest.expectedOutcome(TransferTest.Transfer.DOWN)));
    }
  }
}
