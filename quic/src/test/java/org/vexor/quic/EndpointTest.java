package org.vexor.quic;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.quic.QuicStreamChannel;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.vexor.quic.admission.ConnectionLimits;
import org.vexor.quic.tls.TlsOptions;

/// Tests streams, datagrams and closing between a [QuicClient] and a [QuicServer] on loopback.
final class EndpointTest {
  private static final EndpointOptions OPTIONS = EndpointOptions.DEFAULT;

  private final Lab lab = Lab.nio();
  private final Recorder serverSide = new Recorder();
  private final Recorder clientSide = new Recorder();

  @AfterEach
  void closeAll() {
    lab.close();
  }

  private QuicConnection connect(EndpointOptions options) throws Exception {
    QuicServer server =
        lab.server(
            TlsOptions.solana(Lab.SERVER_IDENTITY), options, Recorder.application(serverSide));
    QuicClient client = lab.client(TlsOptions.solana(Lab.CLIENT_IDENTITY), options);
    return Lab.await(
        client.connect(
            ConnectRequest.pinned(
                server.localAddress(), Lab.serverKey(), Recorder.application(clientSide))));
  }

  @Test
  void authenticatesBothSides() throws Exception {
    QuicConnection connection = connect(OPTIONS);
    assertEquals(Optional.of(Lab.serverKey()), connection.peer().ed25519());
    assertEquals(TlsOptions.SOLANA_TPU, connection.applicationProtocol());
    QuicConnection accepted = Lab.await(serverSide.opened);
    assertEquals(Lab.CLIENT_IDENTITY.ed25519(), accepted.peer().ed25519());
  }

  @Test
  void reportsAPortInUse() {
    TlsOptions tls = TlsOptions.solana(Lab.SERVER_IDENTITY);
    QuicServer server = lab.server(tls, OPTIONS, Recorder.application(serverSide));
    var failure =
        assertThrows(
            IllegalStateException.class,
            () ->
                lab.serverAt(
                    server.localAddress(),
                    tls,
                    OPTIONS,
                    ConnectionLimits.DEFAULT,
                    Recorder.application(serverSide)));
    String message = String.valueOf(failure.getMessage());
    assertTrue(message.contains("EADDRINUSE") || message.contains("in use"), message);
  }

  /// Received packets are addressed to a specific local address, but quiche identifies the network
  /// path by the wildcard address to which the client is bound.
  @Test
  void connectsFromAWildcardAddress() throws Exception {
    QuicServer server =
        lab.server(
            TlsOptions.solana(Lab.SERVER_IDENTITY), OPTIONS, Recorder.application(serverSide));
    QuicClient client =
        lab.clientAt(
            new InetSocketAddress("0.0.0.0", 0), TlsOptions.solana(Lab.CLIENT_IDENTITY), OPTIONS);
    QuicConnection connection =
        Lab.await(
            client.connect(
                ConnectRequest.pinned(
                    server.localAddress(), Lab.serverKey(), Recorder.application(clientSide))));
    assertEquals(Optional.of(Lab.serverKey()), connection.peer().ed25519());
  }

  /// Without a CONNECTION_CLOSE, the peer would keep the connection until its idle timeout.
  @Test
  void closingAnEndpointNotifiesItsPeers() throws Exception {
    QuicServer server =
        lab.server(
            TlsOptions.solana(Lab.SERVER_IDENTITY), OPTIONS, Recorder.application(serverSide));
    QuicClient client = lab.client(TlsOptions.solana(Lab.CLIENT_IDENTITY), OPTIONS);
    var request =
        ConnectRequest.pinned(
            server.localAddress(), Lab.serverKey(), Recorder.application(clientSide));
    Lab.await(client.connect(request));
    QuicConnection accepted = Lab.await(serverSide.opened);
    client.close();
    assertEquals(CloseReason.Kind.PEER_TRANSPORT, Lab.await(accepted.closed()).kind());

    QuicClient secondClient = lab.client(TlsOptions.solana(Lab.CLIENT_IDENTITY), OPTIONS);
    QuicConnection secondConnection = Lab.await(secondClient.connect(request));
    server.close();
    assertEquals(CloseReason.Kind.PEER_TRANSPORT, Lab.await(secondConnection.closed()).kind());
  }

  @Test
  void echoesABidirectionalStream() throws Exception {
    QuicConnection connection = connect(OPTIONS);
    byte[] sent = new byte[300_000];
    new Random(1).nextBytes(sent);
    QuicStream stream =
        Lab.await(connection.openStream(StreamKind.BIDIRECTIONAL, clientSide.new Collector(false)));
    stream.write(ByteBuffer.wrap(sent, 0, 100_000));
    stream.write(ByteBuffer.wrap(sent, 100_000, 200_000));
    stream.finish();
    Lab.await("the echoed stream", () -> !clientSide.streams.isEmpty());
    assertArrayEquals(sent, clientSide.streams.peek());
  }

  @Test
  void manyUnidirectionalStreamsArriveWhole() throws Exception {
    QuicConnection connection = connect(OPTIONS);
    for (int i = 0; i < 50; i++) {
      QuicStream stream =
          Lab.await(connection.openStream(StreamKind.UNIDIRECTIONAL, StreamReceiver.DISCARD));
      stream.finish(ByteBuffer.wrap(new byte[1232]));
      stream.flush();
    }
    Lab.await("50 streams", () -> serverSide.streams.size() == 50);
    serverSide.streams.forEach(bytes -> assertEquals(1232, bytes.length));
  }

  @Test
  void aResetReachesThePeerWithItsCode() throws Exception {
    QuicConnection connection = connect(OPTIONS);
    QuicStream stream =
        Lab.await(connection.openStream(StreamKind.UNIDIRECTIONAL, StreamReceiver.DISCARD));
    stream.write(ByteBuffer.wrap(new byte[10]));
    stream.flush();
    stream.reset(77);
    Lab.await("the stream reset", () -> !serverSide.resets.isEmpty());
    assertEquals(77, serverSide.resets.peek());
  }

  /// For comparison, Netty's own API would report all 1,000 writes of this test as successful,
  /// although it would discard most of them.
  @Test
  void countsEveryDatagramOfABurstThatOverflowsTheQueue() throws Exception {
    EndpointOptions smallQueueOptions = OPTIONS.withDatagramQueue(16);
    QuicConnection connection = connect(smallQueueOptions);
    Lab.await(serverSide.opened);
    int accepted = 0;
    for (int i = 0; i < 1_000; i++) {
      if (connection.sendDatagram(ByteBuffer.allocate(100).putInt(0, i))) {
        accepted++;
      }
    }
    long expectedSent = accepted;
    Lab.await("the send queue to drain", () -> connection.datagramCounters().queued() == 0);
    DatagramCounters counters = connection.datagramCounters();
    assertEquals(1_000, counters.offered());
    assertEquals(expectedSent, counters.sent());
    assertEquals(1_000 - expectedSent, counters.queueFull());
    assertEquals(0, counters.tooLarge());
    // The peer's receive queue may drop part of a burst.
    Lab.await("at least one datagram to arrive", () -> !serverSide.datagrams.isEmpty());
    assertTrue(serverSide.datagrams.size() <= expectedSent);
  }

  @Test
  void boundsTheQueueOfDatagramsFromTheEventLoop() throws Exception {
    QuicConnection connection = connect(OPTIONS.withDatagramQueue(16));
    Lab.await(serverSide.opened);
    DatagramCounters counters =
        Lab.await(
            CompletableFuture.supplyAsync(
                () -> {
                  for (int i = 0; i < 1_000; i++) {
                    boolean _ = connection.sendDatagram(ByteBuffer.allocate(1_000));
                  }
                  return connection.datagramCounters();
                },
                connection.channel().eventLoop()));
    assertEquals(1_000, counters.offered());
    assertEquals(16, counters.queued());
    assertTrue(
        counters.sent() > 16, () -> "the sent count must exceed the queue length: " + counters);
    assertTrue(counters.queueFull() > 0, () -> "the burst must overflow the queue: " + counters);
    Lab.await(
        "space in the send queue",
        () ->
            CompletableFuture.supplyAsync(
                    () -> connection.sendDatagram(ByteBuffer.allocate(1)),
                    connection.channel().eventLoop())
                .join());
  }

  /// The path MTU grows from 1,200 to 1,452 bytes, of which 34 are packet and frame overhead.
  @Test
  void maxDatagramSizeFollowsThePathMtu() throws Exception {
    QuicConnection connection = connect(OPTIONS);
    assertTrue(connection.maxDatagramBytes() >= 1_200 - 34);
    Lab.await(
        "path MTU discovery",
        () -> {
          connection.sendDatagram(ByteBuffer.allocate(1));
          return connection.maxDatagramBytes() == 1_452 - 34;
        });
    assertTrue(connection.sendDatagram(ByteBuffer.allocate(1_452 - 34)));
    Lab.await(
        "the datagram to arrive",
        () -> serverSide.datagrams.stream().anyMatch(d -> d.length == 1_452 - 34));
    assertEquals(0, connection.datagramCounters().tooLarge());
    connection.sendDatagram(ByteBuffer.allocate(1_452 - 33));
    assertEquals(1, connection.datagramCounters().tooLarge());
  }

  @Test
  void countsDatagramsThatThePeerDoesNotSupport() throws Exception {
    QuicServer server =
        lab.server(
            TlsOptions.solana(Lab.SERVER_IDENTITY),
            OPTIONS.withDatagramQueue(0),
            Recorder.application(serverSide));
    QuicConnection connection =
        Lab.await(
            lab.client(TlsOptions.solana(Lab.CLIENT_IDENTITY), OPTIONS)
                .connect(
                    ConnectRequest.pinned(
                        server.localAddress(), Lab.serverKey(), Application.sendOnly())));
    assertEquals(0, connection.maxDatagramBytes());
    connection.sendDatagram(ByteBuffer.allocate(10));
    assertEquals(1, connection.datagramCounters().unsupported());
  }

  @Test
  void sendsTheCloseCodeAndReason() throws Exception {
    QuicConnection connection = connect(OPTIONS);
    Lab.await(serverSide.opened);
    connection.close(42, "done");
    assertEquals(
        new CloseReason(CloseReason.Kind.PEER_APPLICATION, 42, "done"),
        Lab.await(serverSide.closed));
    assertEquals(CloseReason.Kind.LOCAL, Lab.await(connection.closed()).kind());
  }

  @Test
  void statisticsCountPackets() throws Exception {
    QuicConnection connection = connect(OPTIONS);
    ConnectionStatistics statistics = Lab.await(connection.statistics());
    assertTrue(statistics.packetsSent() > 0);
    assertTrue(statistics.bytesReceived() > 1_200);
    assertTrue(statistics.pathMtuBytes() >= 1_200);
    assertTrue(statistics.rttNs() > 0);
  }

  /// Tests an application that, like HTTP/3, has Netty handlers on the connection and on its
  /// streams.
  @Test
  void nettyHandlersGetStreamsAndDatagrams() throws Exception {
    var byteCounter = new ByteCountingHandler();
    QuicServer server =
        lab.server(
            TlsOptions.solana(Lab.SERVER_IDENTITY),
            OPTIONS,
            new Application.Handlers((_, channel) -> channel.pipeline().addLast(byteCounter)));
    QuicConnection connection =
        Lab.await(
            lab.client(TlsOptions.solana(Lab.CLIENT_IDENTITY), OPTIONS)
                .connect(
                    ConnectRequest.pinned(
                        server.localAddress(), Lab.serverKey(), Application.sendOnly())));
    QuicStream stream =
        Lab.await(connection.openStream(StreamKind.UNIDIRECTIONAL, StreamReceiver.DISCARD));
    stream.finish(ByteBuffer.wrap(new byte[700]));
    stream.flush();
    connection.sendDatagram(ByteBuffer.allocate(300));
    Lab.await(
        "the stream and the datagram to arrive",
        () -> byteCounter.streamBytes.get() == 700 && byteCounter.datagramBytes.get() == 300);
    assertTrue(byteCounter.active);
  }

  private static final class ByteCountingHandler extends ChannelInboundHandlerAdapter {
    private final AtomicInteger streamBytes = new AtomicInteger();
    private final AtomicInteger datagramBytes = new AtomicInteger();
    private volatile boolean active;

    @Override
    public void channelActive(ChannelHandlerContext context) {
      active = true;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      if (message instanceof QuicStreamChannel stream) {
        stream
            .pipeline()
            .addLast(
                new ChannelInboundHandlerAdapter() {
                  @Override
                  public void channelRead(ChannelHandlerContext streamContext, Object bytes) {
                    count(streamBytes, bytes);
                  }
                });
        context.fireChannelRead(stream);
      } else {
        count(datagramBytes, message);
      }
    }

    private static void count(AtomicInteger byteCount, Object message) {
      var bytes = (ByteBuf) message;
      byteCount.addAndGet(bytes.readableBytes());
      bytes.release();
    }
  }
}
