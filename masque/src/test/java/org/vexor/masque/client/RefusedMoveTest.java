package org.vexor.masque.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.TcpRelay;
import org.vexor.masque.UdpRelay;
import org.vexor.masque.http.EchoProxy;
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.NoopStreamListener;
import org.vexor.masque.http.RequestHandler;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.http2.Http2Options;
import org.vexor.masque.http3.Http3Options;
import org.vexor.masque.uri.UriTemplate;
import org.vexor.testkit.net.FreePorts;

/// Tests a tunnel that the proxy refuses on a better connection.
final class RefusedMoveTest extends ClientLab {
  @Test
  void aTunnelWhoseMoveIsRefusedIsStillMonitored() throws Exception {
    EchoProxy tcpProxy = proxy(echo, 0).tcp(Http2Options.SERVER, HttpVersion.HTTP_2);
    RequestHandler refuse =
        (stream, _) -> {
          stream.respond(new ResponseHead(503, FieldLines.EMPTY), true);
          return NoopStreamListener.STREAM;
        };
    EchoProxy udpProxy = proxy(refuse, 0).http3(Http3Options.SERVER, 100);
    UdpRelay udp =
        lab.register(UdpRelay.start(FreePorts.reserve(), udpProxy.port()), UdpRelay::close);
    TcpRelay tcp =
        lab.register(
            TcpRelay.start(lab.loops(), udp.port(), tcpProxy.port(), Duration.ZERO),
            TcpRelay::close);
    udp.outage(true);
    var template = UriTemplate.ofProxy("https://127.0.0.1:" + udp.port());
    MasqueClient client =
        client(
            tcpProxy,
            _ -> ClientOptions.of(template, MasqueLab.clientTls()).withTimeouts(TIMEOUTS));
    var recorder = new TunnelRecorder();
    UdpTunnel tunnel = client.open(TARGET, recorder);
    awaitOpenOver(tunnel, HttpVersion.HTTP_2);
    udp.outage(false);
    MasqueLab.await(
        () -> client.status().toString(), () -> client.status().reason().contains("not moved"));
    assertEquals(Optional.of(HttpVersion.HTTP_2), client.status().version());
    assertEcho(tunnel, recorder, 100);
    tcp.setPaused(true);
    MasqueLab.await("the tunnel to be lost", () -> tunnel.state() instanceof TunnelState.Lost);
  }
}
