package org.vexor.masque.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.client.Credentials;
import org.vexor.masque.client.TunnelState;
import org.vexor.masque.client.UdpTunnel;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.proxy.access.AccessList;
import org.vexor.masque.proxy.request.ProxySettings;
import org.vexor.masque.uri.UdpTarget;

/// Tests that revoking credentials closes the tunnels that were opened with them.
final class RevokedCredentialsTest {
  /// Replaces the proxy's credentials, and asserts that this closes no tunnel.
  private static void setCredentials(ListenerLab lab, String... credentialLines) {
    assertEquals(Map.of(), replaceCredentials(lab, credentialLines));
  }

  /// Replaces the proxy's credentials, and returns the number of tunnels closed for each client.
  private static Map<String, Integer> replaceCredentials(
      ListenerLab lab, String... credentialLines) {
    ProxySettings settings = lab.proxy.settings();
    return lab.proxy.reload(
        ProxySettings.of(
            settings.templates(),
            settings.protocols(),
            AccessList.parse(List.of(credentialLines), false),
            settings.policy(),
            settings.limits(),
            settings.logTargets()));
  }

  @ParameterizedTest
  @EnumSource
  void closesTheTunnelsAndReportsTheReason(HttpVersion version) throws IOException {
    try (var lab =
            new ListenerLab(
                options ->
                    options
                        .withVersions(version)
                        .withCredentials(new Credentials.Basic("alice", "secret")));
        var target = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      setCredentials(lab, "basic alice secret", "basic bob other");
      SocksServer front = TransferTest.front(lab);
      UdpTunnel tunnel =
          lab.client.open(UdpTarget.of("127.0.0.1:" + lab.echo.getLocalPort()), (_, payload) -> {});
      MasqueLab.await("the UDP tunnel to open", () -> tunnel.state() instanceof TunnelState.Open);
      assertTrue(tunnel.send(Unpooled.wrappedBuffer(new byte[9])));
      try (Socket applicationSocket = TransferTest.connect(front, target);
          Socket targetSocket = target.accept()) {
        setCredentials(lab, "basic alice secret");
        targetSocket.getOutputStream().write(7);
        assertEquals(7, applicationSocket.getInputStream().read());

        assertEquals(Map.of("user alice", 2), replaceCredentials(lab, "basic alice changed"));
        assertThrows(
            IOException.class,
            () -> applicationSocket.getInputStream().read(),
            "the connection must be reset, not closed gracefully");
        assertThrows(
            IOException.class,
            () -> targetSocket.getInputStream().read(),
            "the connection must be reset, not closed gracefully");
      }
      MasqueLab.await(
          "a 407 refusal that reports the revoked credentials",
          () ->
              tunnel.state() instanceof TunnelState.Refused refused
                  && refused.reason().contains("407")
                  && refused.reason().contains("revoked"));
      MasqueLab.await(
          "the proxy to close all tunnels", () -> lab.proxy.admission().quotas().tunnels() == 0);
    }
  }
}
