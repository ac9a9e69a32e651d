package org.vexor.masque.client;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.client.ClientStatus.Phase;
import org.vexor.masque.http.EchoProxy;
import org.vexor.masque.http.EchoServer;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.RecordedTunnel;
import org.vexor.masque.http.RequestHandler;
import org.vexor.masque.http2.Http2Options;
import org.vexor.masque.http3.Http3Options;
import org.vexor.masque.link.TcpTransport;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.masque.uri.UriTemplate;

/// Base class of the client tests, with factories for proxies and clients.
abstract class ClientLab {
  static final UdpTarget TARGET = UdpTarget.of("192.0.2.1:53");

  final MasqueLab lab = new MasqueLab();

  /// The proxy's request handler, which echoes each payload instead of contacting the target.
  final EchoServer echo = new EchoServer();

  @AfterEach
  void closeLab() {
    lab.close();
  }

  /// Creates a proxy that does not listen yet.
  ///
  /// @param port the port to use, or 0 for an ephemeral one
  EchoProxy proxy(RequestHandler handler, int port) {
    return lab.register(new EchoProxy(lab, handler, port), EchoProxy::close);
  }

  /// Client timeouts for tests: a 3 s handshake timeout, 100 ms before TCP is tried alongside
  /// HTTP/3, and 200 ms between attempts to return to HTTP/3.
  static final ClientTimeouts TIMEOUTS =
      ClientTimeouts.DEFAULT.withFallback(
          Duration.ofSeconds(3), Duration.ofMillis(100), Duration.ofMillis(200));

  MasqueClient client(EchoProxy proxy, UnaryOperator<ClientOptions> customizer) {
    var template = UriTemplate.ofProxy("https://127.0.0.1:" + proxy.port());
    ClientOptions options =
        ClientOptions.of(template, MasqueLab.clientTls()).withTimeouts(TIMEOUTS);
    return lab.register(
        MasqueClient.start(
            customizer.apply(options),
            Optional.of(lab.transport),
            Optional.of(TcpTransport.nio(lab.loops()))),
        MasqueClient::close);
  }

  /// Records a tunnel's payloads and state changes.
  static final class TunnelRecorder implements TunnelListener {
    final Queue<byte[]> received = new ConcurrentLinkedQueue<>();
    final Queue<TunnelState> states = new ConcurrentLinkedQueue<>();

    @Override
    public void payload(UdpTunnel tunnel, ByteBuf payload) {
      received.add(ByteBufUtil.getBytes(payload));
    }

    @Override
    public void state(UdpTunnel tunnel, TunnelState state) {
      states.add(state);
    }
  }

  static void awaitOpen(UdpTunnel tunnel) {
    MasqueLab.await(
        () -> tunnel + " to open; current state: " + tunnel.state(),
        () -> tunnel.state() instanceof TunnelState.Open);
  }

  static void assertEcho(UdpTunnel tunnel, TunnelRecorder recorder, int length) {
    assertTrue(tunnel.send(Unpooled.wrappedBuffer(RecordedTunnel.bytes(length))));
    MasqueLab.await(
        () -> "an echo through " + tunnel + ": " + tunnel.state() + " " + tunnel.counters(),
        () -> !recorder.received.isEmpty());
    assertArrayEquals(RecordedTunnel.bytes(length), recorder.received.remove());
  }

  static void awaitPhase(MasqueClient client, Phase expectedPhase) {
    MasqueLab.await(
        () -> "phase " + expectedPhase + "; current status: " + client.status(),
        () -> client.status().phase() == expectedPhase);
  }

  /// Makes the proxy listen for one HTTP version.
  static void listen(EchoProxy proxy, HttpVersion version) {
    if (version == HttpVersion.HTTP_3) {
      proxy.http3(Http3Options.SERVER, 100);
    } else {
      proxy.tcp(Http2Options.SERVER, version);
    }
  }

  static void awaitOpenOver(UdpTunnel tunnel, HttpVersion version) {
    MasqueLab.await(
        () -> tunnel + " to open over " + version + "; current state: " + tunnel.state(),
        () -> tunnel.state() instanceof TunnelState.Open open && open.version() == version);
  }
}
