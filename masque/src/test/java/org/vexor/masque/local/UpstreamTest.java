package org.vexor.masque.local;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.client.ClientOptions;
import org.vexor.masque.client.MasqueClient;
import org.vexor.masque.client.TunnelState;
import org.vexor.masque.client.UdpTunnel;
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.RecordedResponse;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.link.TcpTransport;
import org.vexor.masque.proxy.outbound.Upstream;
import org.vexor.masque.proxy.tunnel.TunnelKind;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.masque.uri.UriTemplate;

/// Tests proxy chaining: a proxy that forwards its tunnels through an upstream proxy.
final class UpstreamTest {
  /// Creates a fixture with two chained proxies. The fixture's client connects to an additional
  /// proxy, which uses the fixture's own proxy as its upstream proxy.
  ///
  /// @param upstreamVersion the HTTP version between the two proxies
  static ListenerLab lab(HttpVersion upstreamVersion) throws IOException {
    return new ListenerLab(
        options -> options,
        (lab, port) -> {
          MasqueClient upstreamClient =
              lab.register(
                  MasqueClient.start(
                      ClientOptions.of(
                              UriTemplate.ofProxy("https://127.0.0.1:" + port),
                              MasqueLab.clientTls())
                          .withVersions(upstreamVersion),
                      Optional.of(lab.transport),
                      Optional.of(TcpTransport.nio(lab.loops()))),
                  MasqueClient::close);
          MasqueLab.await(
              "a connection to the upstream proxy",
              () -> upstreamClient.status().version().isPresent());
          return ListenerLab.proxy(lab, Optional.of(new Upstream(upstreamClient)))
              .localAddress()
              .getPort();
        });
  }

  @ParameterizedTest
  @EnumSource
  void relaysDataAndHalfCloses(HttpVersion upstreamVersion) throws Exception {
    try (ListenerLab lab = lab(upstreamVersion);
        ServerSocket target = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
      SocksServer front = TransferTest.front(lab);
      for (TransferTest.Transfer transfer : TransferTest.Transfer.values()) {
        assertEquals(
            TransferTest.expectedOutcome(transfer), TransferTest.transfer(front, target, transfer));
      }
      assertEquals(4, lab.proxy.counters().granted(TunnelKind.TCP));
    }
  }

  @ParameterizedTest
  @EnumSource
  void forwardsHttpRequests(HttpVersion upstreamVersion) throws Exception {
    try (ListenerLab lab = lab(upstreamVersion);
        ServerSocket target = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
      var response = new RecordedResponse();
      String authority = "localhost:" + target.getLocalPort();
      FieldLines fields = FieldLines.EMPTY.with("content-length", "0");
      lab.client.request(
          new RequestHead("GET", Optional.empty(), "http", authority, "/a", fields), response);
      try (Socket connection = target.accept()) {
        var request = new BufferedReader(new InputStreamReader(connection.getInputStream(), UTF_8));
        assertEquals("GET /a HTTP/1.1", request.readLine());
        assertEquals("Host: " + authority, request.readLine());
        connection.getOutputStream().write("HTTP/1.0 203 Other\r\n\r\npage".getBytes(UTF_8));
      }
      assertEquals(203, MasqueLab.await(response.head).status());
      assertEquals("page", MasqueLab.await(response.body));
      MasqueLab.await("all tunnels to close", () -> lab.proxy.admission().quotas().tunnels() == 0);
    }
  }

  @ParameterizedTest
  @EnumSource
  void relaysDatagramsAndRefusals(HttpVersion upstreamVersion) throws Exception {
    try (ListenerLab lab = lab(upstreamVersion)) {
      List<String> received = new CopyOnWriteArrayList<>();
      UdpTunnel tunnel =
          lab.client.open(
              UdpTarget.of("localhost:" + lab.echo.getLocalPort()),
              (UdpTunnel _, ByteBuf payload) ->
                  received.add(payload.toString(StandardCharsets.UTF_8)));
      MasqueLab.await(
          "the echoed payload",
          () -> {
            if (tunnel.isWritable()) {
              boolean _ =
                  tunnel.send(Unpooled.copiedBuffer("there and back", StandardCharsets.UTF_8));
            }
            return received.contains("there and back");
          });
      // Only the upstream proxy resolves names, so this refusal is relayed from there.
      UdpTunnel refusedTunnel = lab.client.open(UdpTarget.of("nowhere.invalid:9"), (_, _) -> {});
      MasqueLab.await(
          "the tunnel to be refused", () -> refusedTunnel.state() instanceof TunnelState.Refused);
      TunnelState.Refused state =
          assertInstanceOf(TunnelState.Refused.class, refusedTunnel.state());
      assertEquals(502, state.status());
    }
  }
}
