package org.vexor.gateway.ip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.vexor.gateway.ip.NetworkLab.PORT;
import static org.vexor.gateway.ip.NetworkLab.SERVER;
import static org.vexor.gateway.ip.NetworkLab.SERVER_V6;
import static org.vexor.gateway.ip.NetworkLab.await;
import static org.vexor.gateway.ip.NetworkLab.runOn;
import static org.vexor.gateway.ip.NetworkLab.sh;
import static org.vexor.gateway.ip.NetworkLab.sourceAddressSeen;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.testkit.net.RequiresRoot;

/// Verifies that outbound connections from before a full tunnel do not bypass it.
@RequiresRoot
final class OpenConnectionsTest {
  private static final String PROXY = "198.51.100.2";
  private static final String LAPTOP = "192.0.2.2";

  @TempDir private Path directory;
  private NetworkLab lab;

  @BeforeEach
  void open() throws IOException {
    lab = new NetworkLab(directory);
  }

  @AfterEach
  void close() throws IOException {
    if (lab != null) {
      lab.close();
    }
  }

  /// Without tracking, conntrack takes the sender of the next packet for a connection's client.
  @ParameterizedTest
  @CsvSource({"ip, true", "ip, false", "transparent, true", "transparent, false"})
  void onlyInboundConnectionsStayDirect(String mode, boolean isTracked) throws Exception {
    var _ = lab.startProxy(PROXY, 99);
    var outbound = new ArrayList<Socket>();
    if (isTracked) {
      outbound.add(lab.connect(lab.container, SERVER, PORT));
    } else {
      sh(lab.laptop, "nft flush ruleset");
    }
    outbound.add(lab.connect(lab.laptop, SERVER, PORT));
    outbound.add(lab.connect(lab.laptop, SERVER_V6, PORT));
    try (var sshd = runOn(lab.laptop, () -> new ServerSocket(22)).join();
        var feed = runOn(lab.router, () -> new ServerSocket(80)).join();
        Socket session = lab.connect(lab.router, LAPTOP, 22);
        Socket shell = sshd.accept();
        Socket subscriber = lab.connect(lab.laptop, SERVER, 80);
        Socket publisher = feed.accept();
        var udp = runOn(lab.laptop, () -> new DatagramSocket()).join()) {
      var packet = new DatagramPacket(new byte[64], 64);
      udp.connect(InetAddress.ofLiteral(SERVER), PORT);
      udp.setSoTimeout(2_000);
      udp.send(packet);
      udp.receive(packet);
      var _ = lab.startTunnel(mode);
      await("the tunnel", () -> lab.sourceSeenOverTcp(lab.laptop, SERVER, PORT).equals(PROXY));

      shell.getOutputStream().write(1);
      assertEquals(1, session.getInputStream().read());
      for (Socket each : outbound) {
        assertThrows(SocketException.class, () -> sourceAddressSeen(each), each::toString);
      }
      publisher.getOutputStream().write(1);
      assertThrows(
          SocketException.class,
          () -> {
            subscriber.getInputStream().skipNBytes(1);
            subscriber.getOutputStream().write(1);
            subscriber.getInputStream().skipNBytes(1);
          });
      assertNotEquals(LAPTOP, sourceSeenBy(udp));
    }
  }

  private static String sourceSeenBy(DatagramSocket socket) {
    var packet = new DatagramPacket(new byte[64], 64);
    try {
      socket.send(packet);
      socket.receive(packet);
      return new String(packet.getData(), StandardCharsets.UTF_8).trim();
    } catch (IOException e) {
      return e.toString();
    }
  }
}
