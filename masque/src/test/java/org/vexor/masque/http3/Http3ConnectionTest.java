package org.vexor.masque.http3;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.capsule.CapsuleType;
import org.vexor.masque.capsule.CapsuleWriter;
import org.vexor.masque.capsule.Varint;
import org.vexor.masque.datagram.DatagramHeader;
import org.vexor.masque.datagram.DatagramOutcome;
import org.vexor.masque.datagram.EarlyLimits;
import org.vexor.masque.http.EchoServer;
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.http.FlowCounters;
import org.vexor.masque.http.FlowDrop;
import org.vexor.masque.http.FlowEnd;
import org.vexor.masque.http.RecordedTunnel;
import org.vexor.masque.http.RequestFailure;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.UdpFlow;
import org.vexor.quic.Application;
import org.vexor.quic.CloseReason;
import org.vexor.quic.EndpointOptions;
import org.vexor.quic.QuicConnection;
import org.vexor.quic.QuicServer;
import org.vexor.quic.QuicStream;
import org.vexor.quic.StreamKind;

/// Tests CONNECT-UDP over HTTP/3, between our client and server, and from a [RawPeer].
///
/// The tests use these error codes of RFC 9114 and RFC 9297: H3_DATAGRAM_ERROR (0x33), H3_NO_ERROR
/// (0x100), H3_SETTINGS_ERROR (0x109), H3_REQUEST_CANCELLED (0x10c) and H3_MESSAGE_ERROR (0x10e).
final class Http3ConnectionTest {
  private static final EndpointOptions OPTIONS = EndpointOptions.DEFAULT;
  private static final Map<Long, Long> DATAGRAM_SETTINGS = Map.of(RawPeer.H3_DATAGRAM, 1L);

  private final MasqueLab lab = new MasqueLab();
  private final EchoServer echo = new EchoServer();
  private final Queue<Http3Connection> serverConnections = new ConcurrentLinkedQueue<>();

  @AfterEach
  void closeLab() {
    lab.close();
  }

  private QuicServer server(Http3Options options) {
    return lab.server(
        OPTIONS,
        Http3Connection.server(
            options,
            connection -> {
              serverConnections.add(connection);
              return echo;
            }));
  }

  private Http3Connection connect(QuicServer server, Http3Options options) throws Exception {
    var connection = new CompletableFuture<Http3Connection>();
    lab.connect(OPTIONS, server, Http3Connection.client(options, connection::complete));
    return MasqueLab.await(connection);
  }

  /// Sends a CONNECT-UDP request, and returns the recorder of its outcome.
  private static RecordedTunnel tunnel(Http3Connection connection) {
    var tunnel = new RecordedTunnel();
    connection.request(RequestHead.connectUdp("proxy:4443", "/udp/", FieldLines.EMPTY), tunnel);
    return tunnel;
  }

  @Test
  void carriesPayloadsInDatagrams() throws Exception {
    RecordedTunnel tunnel = tunnel(connect(server(Http3Options.SERVER), Http3Options.CLIENT));
    tunnel.assertEchoes(0, 1, 64, 1_100);
    // The QUIC packet overhead and the quarter stream ID together take 35 bytes of each UDP
    // payload.
    MasqueLab.await(
        "path MTU discovery to finish",
        () ->
            tunnel.flow.join().stream().maxDatagramBytes() == OPTIONS.maxUdpPayloadBytes() - 35
                && echo.flows.getFirst().stream().maxDatagramBytes()
                    == OPTIONS.maxUdpPayloadBytes() - 35);
    int maxPayload = tunnel.maxPayloadBytes();
    tunnel.assertEchoes(maxPayload);
    assertEquals(UdpFlow.Sent.TOO_LARGE, tunnel.send(RecordedTunnel.bytes(maxPayload + 1)));
    FlowCounters counters = tunnel.flow.join().counters();
    assertEquals(1, counters.total(FlowDrop.SEND_TOO_LARGE));
    assertEquals(0, counters.capsulesSent());
    assertEquals("proxy:4443", echo.requestHeads.getFirst().authority());
    assertEquals(
        "?1", echo.requestHeads.getFirst().fields().single("capsule-protocol").orElseThrow());
  }

  @Test
  void usesCapsulesIfTheServerLacksDatagrams() throws Exception {
    RecordedTunnel tunnel =
        tunnel(connect(server(Http3Options.SERVER.withDatagrams(false)), Http3Options.CLIENT));
    tunnel.assertEchoes(0, 1, 64, 1_200, UdpFlow.MAX_UDP_PAYLOAD_BYTES);
    assertEquals(
        UdpFlow.Sent.TOO_LARGE,
        tunnel.send(RecordedTunnel.bytes(UdpFlow.MAX_UDP_PAYLOAD_BYTES + 1)));
    FlowCounters counters = tunnel.flow.join().counters();
    assertEquals(counters.sent(), counters.capsulesSent());
  }

  @Test
  void usesCapsulesIfTheClientLacksDatagrams() throws Exception {
    RecordedTunnel tunnel =
        tunnel(connect(server(Http3Options.SERVER), Http3Options.CLIENT.withDatagrams(false)));
    tunnel.assertEchoes(0, 1, 1_200);
    assertEquals(3, echo.flows.getFirst().counters().capsulesSent());
  }

  @Test
  void failsLocallyWithoutExtendedConnect() throws Exception {
    RecordedTunnel tunnel =
        tunnel(
            connect(server(Http3Options.SERVER.withExtendedConnect(false)), Http3Options.CLIENT));
    RequestFailure failure = MasqueLab.await(tunnel.failure);
    assertEquals(RequestFailure.Kind.UNSUPPORTED, failure.kind());
    assertTrue(echo.requestHeads.isEmpty());
  }

  @Test
  void closesCleanlyFromEitherSide() throws Exception {
    Http3Connection connection = connect(server(Http3Options.SERVER), Http3Options.CLIENT);
    RecordedTunnel firstTunnel = tunnel(connection);
    UdpFlow flow = MasqueLab.await(firstTunnel.flow);
    flow.stream().eventLoop().execute(flow::close);
    assertEquals(FlowEnd.Kind.LOCAL, MasqueLab.await(firstTunnel.end).kind());
    MasqueLab.await("the server's flow to end", () -> echo.flowEnds.size() == 1);
    assertEquals(FlowEnd.Kind.FINISHED, echo.flowEnds.getFirst().kind());

    RecordedTunnel secondTunnel = tunnel(connection);
    MasqueLab.await(secondTunnel.flow);
    UdpFlow serverFlow = echo.flows.get(1);
    serverFlow.stream().eventLoop().execute(serverFlow::close);
    assertEquals(FlowEnd.Kind.FINISHED, MasqueLab.await(secondTunnel.end).kind());
  }

  @Test
  void notifiesTunnelsOfConnectionLoss() throws Exception {
    Http3Connection connection = connect(server(Http3Options.SERVER), Http3Options.CLIENT);
    RecordedTunnel tunnel = tunnel(connection);
    MasqueLab.await(tunnel.flow);
    serverConnections.element().close();
    assertEquals(FlowEnd.Kind.CONNECTION_LOST, MasqueLab.await(tunnel.end).kind());
    RecordedTunnel lateTunnel = tunnel(connection);
    assertEquals(RequestFailure.Kind.CONNECTION, MasqueLab.await(lateTunnel.failure).kind());
  }

  @Test
  void goAwayRefusesNewRequestsAndKeepsOpenTunnels() throws Exception {
    Http3Connection connection = connect(server(Http3Options.SERVER), Http3Options.CLIENT);
    RecordedTunnel tunnel = tunnel(connection);
    tunnel.assertEchoes(10);
    serverConnections.element().refuseFurtherRequests();
    assertEquals(4, MasqueLab.await(connection.goAway()));
    assertEquals(
        RequestFailure.Kind.CONNECTION, MasqueLab.await(tunnel(connection).failure).kind());
    tunnel.assertEchoes(20);
  }

  private RawPeer connectRawPeer(QuicServer server, Map<Long, Long> settings) throws Exception {
    var peer = new RawPeer(settings);
    lab.connect(OPTIONS, server, new Application.Callbacks(_ -> peer));
    MasqueLab.await(peer.opened);
    return peer;
  }

  private static QuicStream sendRequest(
      RawPeer peer, RawPeer.StreamRecorder recorder, ByteBuf bytes) throws Exception {
    QuicStream stream =
        MasqueLab.await(peer.opened.join().openStream(StreamKind.BIDIRECTIONAL, recorder));
    stream.write(bytes.nioBuffer());
    stream.flush();
    return stream;
  }

  /// Sends an HTTP Datagram. `payload` holds the bytes after the quarter stream ID, so its first
  /// byte is the context ID.
  private static void sendDatagram(RawPeer peer, long quarterId, int... payload) {
    ByteBuf out = Unpooled.buffer();
    Varint.write(out, quarterId);
    for (int payloadByte : payload) {
      out.writeByte(payloadByte);
    }
    assertTrue(peer.opened.join().sendDatagram(out.nioBuffer()));
  }

  @Test
  void aNonBooleanSettingClosesTheConnection() throws Exception {
    for (long setting : new long[] {RawPeer.H3_DATAGRAM, RawPeer.EXTENDED_CONNECT}) {
      RawPeer peer = connectRawPeer(server(Http3Options.SERVER), Map.of(setting, 2L));
      CloseReason reason = MasqueLab.await(peer.closed);
      assertEquals(CloseReason.Kind.PEER_APPLICATION, reason.kind());
      assertEquals(0x109, reason.code());
    }
  }

  @Test
  void anInvalidQuarterStreamIdClosesTheConnection() throws Exception {
    QuicServer server = server(Http3Options.SERVER);
    RawPeer peer = connectRawPeer(server, DATAGRAM_SETTINGS);
    sendDatagram(peer, DatagramHeader.MAX_QUARTER_ID + 1, 1);
    assertEquals(0x33, MasqueLab.await(peer.closed).code());
    RawPeer truncated = connectRawPeer(server, DATAGRAM_SETTINGS);
    assertTrue(truncated.opened.join().sendDatagram(ByteBuffer.wrap(new byte[] {0x40})));
    assertEquals(0x33, MasqueLab.await(truncated.closed).code());
  }

  @Test
  void aDatagramForARequestWithoutDatagramsAbortsItsStreamOnly() throws Exception {
    RawPeer peer = connectRawPeer(server(Http3Options.SERVER), DATAGRAM_SETTINGS);
    var recorder = new RawPeer.StreamRecorder();
    sendRequest(
        peer,
        recorder,
        RawPeer.headers(":method", "GET", ":scheme", "https", ":authority", "proxy", ":path", "/"));
    MasqueLab.await("the server to reject the request", () -> echo.rejectedStreams.size() == 1);
    sendDatagram(peer, 0, 0, 1);
    assertEquals(0x33, MasqueLab.await(recorder.reset));
    assertTrue(peer.opened.join().isOpen());
  }

  @Test
  void deliversEarlyDatagrams() throws Exception {
    var limits =
        new EarlyLimits(
            EarlyLimits.DEFAULT.datagrams(), EarlyLimits.DEFAULT.bytes(), Duration.ofMinutes(1));
    RawPeer peer = connectRawPeer(server(Http3Options.SERVER.withEarly(limits)), DATAGRAM_SETTINGS);
    sendDatagram(peer, 0, 0, 0xaa);
    MasqueLab.await(
        "the datagram to be buffered",
        () -> serverConnections.element().registry().total(DatagramOutcome.HELD) == 1);
    sendRequest(peer, new RawPeer.StreamRecorder(), RawPeer.connectUdp("/udp/"));
    MasqueLab.await("the echoed datagram", () -> !peer.datagrams.isEmpty());
    assertArrayEquals(new byte[] {0, 0, (byte) 0xaa}, peer.datagrams.remove());
  }

  @Test
  void dropsDatagramsAfterTheStreamEnds() throws Exception {
    RawPeer peer = connectRawPeer(server(Http3Options.SERVER), DATAGRAM_SETTINGS);
    var recorder = new RawPeer.StreamRecorder();
    QuicStream stream = sendRequest(peer, recorder, RawPeer.connectUdp("/udp/"));
    stream.finish();
    MasqueLab.await("the end of the stream", () -> recorder.finished);
    sendDatagram(peer, 0, 0, 1);
    MasqueLab.await(
        "the datagram to be dropped",
        () -> serverConnections.element().registry().total(DatagramOutcome.FINISHED) == 1);
    assertTrue(peer.opened.join().isOpen());
  }

  /// The masque-go client closes a tunnel with both FIN and STOP_SENDING. The QUIC library then
  /// frees the stream before the server has sent its own FIN, and the server must still release the
  /// stream's channel.
  @Test
  void releasesStreamsAfterFinAndStopSending() throws Exception {
    RawPeer peer = connectRawPeer(server(Http3Options.SERVER), DATAGRAM_SETTINGS);
    for (int i = 0; i < 20; i++) {
      var recorder = new RawPeer.StreamRecorder();
      QuicStream stream = sendRequest(peer, recorder, RawPeer.connectUdp("/udp/"));
      MasqueLab.await("the response", () -> recorder.size() > 0);
      var _ = stream.channel().eventLoop().submit(() -> finishAndStopSending(stream, 0x10c)).get();
    }
    Http3Connection connection = serverConnections.element();
    MasqueLab.await("all 20 flows to end", () -> echo.flowEnds.size() == 20);
    // The server releases the channels of freed streams only when new streams open, so open some.
    for (int i = 0; i < 10; i++) {
      sendRequest(peer, new RawPeer.StreamRecorder(), RawPeer.connectUdp("/udp/"));
    }
    MasqueLab.await("only the new streams to remain", () -> connection.openStreams() == 10);
  }

  private static Object finishAndStopSending(QuicStream stream, int code) {
    var _ = stream.channel().shutdownInput(code, stream.channel().newPromise());
    stream.finish();
    return stream;
  }

  @Test
  void datagramsOfUnknownContextsAreCounted() throws Exception {
    RawPeer peer = connectRawPeer(server(Http3Options.SERVER), DATAGRAM_SETTINGS);
    sendRequest(peer, new RawPeer.StreamRecorder(), RawPeer.connectUdp("/udp/"));
    MasqueLab.await("the server to open the tunnel", () -> !echo.flows.isEmpty());
    FlowCounters counters = echo.flows.getFirst().counters();
    sendDatagram(peer, 0, 2, 1);
    sendDatagram(peer, 0);
    MasqueLab.await(
        "both dropped datagrams to be counted",
        () ->
            counters.total(FlowDrop.RECEIVE_UNKNOWN_CONTEXT) == 1
                && counters.total(FlowDrop.RECEIVE_MALFORMED) == 1);
    assertEquals(0, counters.received());
    assertFalse(peer.closed.isDone());
  }

  @Test
  void aStreamThatEndsWithinACapsuleIsMalformed() throws Exception {
    RawPeer peer = connectRawPeer(server(Http3Options.SERVER), DATAGRAM_SETTINGS);
    var recorder = new RawPeer.StreamRecorder();
    QuicStream stream = sendRequest(peer, recorder, RawPeer.connectUdp("/udp/"));
    ByteBuf truncated = Unpooled.buffer();
    CapsuleWriter.writeHeader(truncated, CapsuleType.DATAGRAM, 100);
    stream.write(RawPeer.frame(RawPeer.DATA, truncated).nioBuffer());
    stream.finish();
    assertEquals(0x10e, MasqueLab.await(recorder.reset));
    MasqueLab.await("the server to end the flow", () -> !echo.flowEnds.isEmpty());
    assertEquals(FlowEnd.Kind.MALFORMED, echo.flowEnds.getFirst().kind());
  }

  @Test
  void skipsUnknownCapsulesAndParsesDatagramCapsules() throws Exception {
    RawPeer peer = connectRawPeer(server(Http3Options.SERVER), DATAGRAM_SETTINGS);
    QuicStream stream =
        sendRequest(peer, new RawPeer.StreamRecorder(), RawPeer.connectUdp("/udp/"));
    ByteBuf capsules = Unpooled.buffer();
    CapsuleWriter.write(
        capsules, CapsuleType.reserved(3), Unpooled.wrappedBuffer(RecordedTunnel.bytes(50)));
    CapsuleWriter.write(
        capsules, CapsuleType.DATAGRAM, Unpooled.wrappedBuffer(new byte[] {0, 5, 6}));
    while (capsules.isReadable()) {
      stream.write(RawPeer.frame(RawPeer.DATA, capsules.readSlice(1)).nioBuffer());
      stream.flush();
    }
    MasqueLab.await("the echoed datagram", () -> !peer.datagrams.isEmpty());
    assertArrayEquals(new byte[] {0, 0, 5, 6}, peer.datagrams.remove());
  }

  @Test
  void releasesEarlyDatagramsWhenTheConnectionCloses() throws Exception {
    RawPeer peer = connectRawPeer(server(Http3Options.SERVER), DATAGRAM_SETTINGS);
    sendDatagram(peer, 7, 1);
    MasqueLab.await(
        "the datagram to be buffered",
        () -> serverConnections.element().registry().total(DatagramOutcome.HELD) == 1);
    QuicConnection connection = peer.opened.join();
    connection.close(0x100, "");
    MasqueLab.await(
        "the buffered datagram to be discarded",
        () -> serverConnections.element().registry().total(DatagramOutcome.EARLY_EXPIRED) == 1);
  }
}
