package org.vexor.masque.tunnel;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.ByteArrayOutputStream;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.client.ClientStatus;
import org.vexor.masque.client.MasqueClient;
import org.vexor.masque.client.TunnelListener;
import org.vexor.masque.client.UdpTunnel;
import org.vexor.masque.http.RecordedTunnel;
import org.vexor.masque.proxy.MasqueProxy;
import org.vexor.masque.proxy.ProxyOptions;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.netty.PacketIoHandler;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PortOptions;
import org.vexor.packet.channel.ChannelEngine;
import org.vexor.quic.Application;
import org.vexor.quic.ConnectRequest;
import org.vexor.quic.ConnectionHandler;
import org.vexor.quic.DatagramTransport;
import org.vexor.quic.EndpointOptions;
import org.vexor.quic.QuicClient;
import org.vexor.quic.QuicConnection;
import org.vexor.quic.QuicServer;
import org.vexor.quic.QuicStream;
import org.vexor.quic.StreamKind;
import org.vexor.quic.StreamReceiver;
import org.vexor.quic.path.PathOptions;
import org.vexor.quic.path.PathSelector;
import org.vexor.quic.path.Route;
import org.vexor.quic.path.RoutePolicy;
import org.vexor.quic.path.Timer;

/// Tests QUIC connections through a proxy, and through two chained proxies.
///
/// Each proxy hop adds 36 bytes of overhead to a packet, for the outer QUIC packet and the HTTP
/// Datagram header.
final class QuicInQuicTest {
  /// The size of the outermost QUIC packets: the maximum UDP payload over IPv4 and Ethernet.
  private static final int OUTER_PACKET_BYTES = 1_472;

  private final TunnelLab lab = new TunnelLab();

  @AfterEach
  void closeLab() {
    lab.close();
  }

  private static EndpointOptions withPacketSize(int bytes) {
    return EndpointOptions.DEFAULT.withPathMtu(bytes, false);
  }

  private MasqueProxy proxy(int packetBytes) {
    return lab.proxy(ProxyOptions.quic(100).withPathMtu(packetBytes, false));
  }

  private DatagramTransport tunnelTransport(MasqueClient client) {
    EventLoopGroup loops =
        new MultiThreadIoEventLoopGroup(
            1,
            new DefaultThreadFactory("tunnel", true),
            PacketIoHandler.newFactory(
                () -> new TunnelEngine(client, EngineOptions.DEFAULT, TunnelOptions.DEFAULT)));
    lab.masqueLab()
        .register(
            loops, each -> each.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly());
    return DatagramTransport.ports("tunnel", loops);
  }

  /// Echoes the data of each stream.
  private static final class StreamEcho implements ConnectionHandler {
    @Override
    public StreamReceiver streamOpened(QuicStream stream) {
      return new StreamReceiver() {
        @Override
        public void data(QuicStream sourceStream, ByteBuffer chunk) {
          sourceStream.write(chunk);
          sourceStream.flush();
        }

        @Override
        public void finished(QuicStream sourceStream) {
          sourceStream.finish();
        }
      };
    }
  }

  private static byte[] echoOverStream(QuicConnection connection, byte[] bytes) throws Exception {
    var collected = new ByteArrayOutputStream();
    var finished = new CompletableFuture<byte[]>();
    QuicStream stream =
        MasqueLab.await(
            connection.openStream(
                StreamKind.BIDIRECTIONAL,
                new StreamReceiver() {
                  @Override
                  public void data(QuicStream sourceStream, ByteBuffer chunk) {
                    while (chunk.hasRemaining()) {
                      collected.write(chunk.get());
                    }
                  }

                  @Override
                  public void finished(QuicStream sourceStream) {
                    finished.complete(collected.toByteArray());
                  }
                }));
    stream.write(ByteBuffer.wrap(bytes));
    stream.finish();
    return MasqueLab.await(finished);
  }

  @ParameterizedTest
  @ValueSource(ints = {1_252, 1_350})
  void aConnectionGoesThroughATunnel(int innerPacketBytes) throws Exception {
    MasqueClient client =
        lab.client(
            proxy(OUTER_PACKET_BYTES),
            lab.masqueLab().transport,
            withPacketSize(OUTER_PACKET_BYTES));
    assertEchoes(innerClient(tunnelTransport(client), innerPacketBytes), innerPacketBytes);
  }

  @Test
  void aConnectionGoesThroughTwoChainedProxies() throws Exception {
    MasqueClient firstHopClient =
        lab.client(
            proxy(OUTER_PACKET_BYTES),
            lab.masqueLab().transport,
            withPacketSize(OUTER_PACKET_BYTES));
    int secondHopPacketBytes = OUTER_PACKET_BYTES - 36;
    MasqueClient secondHopClient =
        lab.client(
            proxy(secondHopPacketBytes),
            tunnelTransport(firstHopClient),
            withPacketSize(secondHopPacketBytes));
    assertEchoes(innerClient(tunnelTransport(secondHopClient), 1_350), 1_350);
  }

  private QuicClient innerClient(DatagramTransport transport, int packetBytes) {
    return lab.masqueLab()
        .register(
            QuicClient.bind(
                transport,
                new InetSocketAddress("0.0.0.0", 0),
                1,
                MasqueLab.clientTls(),
                withPacketSize(packetBytes)),
            QuicClient::close);
  }

  /// Starts a QUIC echo server, and returns a request to connect to it.
  private ConnectRequest echoServerRequest(int packetBytes) {
    QuicServer echoServer =
        lab.masqueLab()
            .server(withPacketSize(packetBytes), new Application.Callbacks(_ -> new StreamEcho()));
    return ConnectRequest.named(echoServer.localAddress(), "localhost", Application.sendOnly());
  }

  private void assertEchoes(QuicClient innerClient, int packetBytes) throws Exception {
    QuicConnection connection =
        MasqueLab.await(innerClient.connect(echoServerRequest(packetBytes)));
    byte[] bytes = RecordedTunnel.bytes(300_000);
    assertArrayEquals(bytes, echoOverStream(connection, bytes));
    assertEquals(packetBytes, MasqueLab.await(connection.statistics()).pathMtuBytes());
  }

  @Test
  void connectsDirectlyWhileTheProxyIsDownAndUsesTheTunnelAfterwards() throws Exception {
    MasqueProxy originalProxy = proxy(OUTER_PACKET_BYTES);
    int port = originalProxy.localAddress().getPort();
    MasqueClient client =
        lab.client(originalProxy, lab.masqueLab().transport, withPacketSize(OUTER_PACKET_BYTES));
    Route tunnel = Route.over("tunnel", innerClient(tunnelTransport(client), 1_350));
    ConnectRequest request = echoServerRequest(1_350).withTimeout(Duration.ofSeconds(20));
    assertEquals("tunnel", selectedRoute(request, failingRoute(), tunnel));
    originalProxy.close();
    MasqueLab.await(
        "the client to detect that the proxy is unreachable",
        () -> client.status().phase() == ClientStatus.Phase.UNREACHABLE);
    Route direct = Route.over("direct", innerClient(lab.masqueLab().transport, 1_350));
    assertEquals("direct", selectedRoute(request, direct, tunnel));
    MasqueProxy _ = lab.proxy(ProxyOptions.quic(100).withPathMtu(OUTER_PACKET_BYTES, false), port);
    assertEquals("tunnel", selectedRoute(request, failingRoute(), tunnel));
  }

  /// Returns a direct route whose connection attempts always fail.
  private static Route failingRoute() {
    return new Route() {
      @Override
      public String name() {
        return "direct";
      }

      @Override
      public CompletionStage<QuicConnection> connect(ConnectRequest request) {
        return CompletableFuture.failedStage(new IllegalStateException("blocked"));
      }
    };
  }

  /// Races the two routes, and returns the name of the one that was selected.
  private String selectedRoute(ConnectRequest request, Route direct, Route tunnel)
      throws Exception {
    var selector =
        new PathSelector(
            direct,
            () -> Optional.of(tunnel),
            _ -> RoutePolicy.RACE,
            PathOptions.DEFAULT,
            Timer.on(lab.masqueLab().loops(), System::nanoTime),
            _ -> {});
    return MasqueLab.await(selector.connect(request)).decision().route().orElseThrow();
  }

  @Test
  void datagramsPassThroughTwoChainedProxies() throws Exception {
    MasqueClient firstHopClient =
        lab.client(
            proxy(OUTER_PACKET_BYTES),
            lab.masqueLab().transport,
            withPacketSize(OUTER_PACKET_BYTES));
    int secondHopPacketBytes = OUTER_PACKET_BYTES - 36;
    MasqueClient secondHopClient =
        lab.client(
            proxy(secondHopPacketBytes),
            tunnelTransport(firstHopClient),
            withPacketSize(secondHopPacketBytes));
    try (var targetEngine = new ChannelEngine(EngineOptions.DEFAULT)) {
      var port =
          targetEngine.open(
              PortOptions.bind(Endpoint.loopback(0)),
              (echoPort, datagram) ->
                  echoPort.send(
                      datagram.segment(), datagram.offset(), datagram.length(), datagram.source()));
      Queue<byte[]> received = new ConcurrentLinkedQueue<>();
      UdpTunnel tunnel =
          secondHopClient.open(
              UdpTarget.of("127.0.0.1:" + port.localEndpoint().port()),
              new TunnelListener() {
                @Override
                public void payload(UdpTunnel sourceStream, ByteBuf payload) {
                  received.add(ByteBufUtil.getBytes(payload));
                }
              });
      for (int length : new int[] {1, 1_200, 1_350}) {
        tunnel.send(Unpooled.wrappedBuffer(RecordedTunnel.bytes(length)));
        MasqueLab.await(
            () ->
                "the echo of "
                    + length
                    + " bytes; tunnel: "
                    + tunnel.state()
                    + ", "
                    + tunnel.counters(),
            () -> {
              int _ = targetEngine.doWork();
              return !received.isEmpty();
            });
        assertArrayEquals(RecordedTunnel.bytes(length), received.remove());
      }
      assertEquals(secondHopPacketBytes - 36, tunnel.maxPayloadBytes());
    }
  }
}
