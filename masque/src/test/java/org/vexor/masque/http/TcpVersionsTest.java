package org.vexor.masque.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslHandler;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.capsule.CapsuleType;
import org.vexor.masque.capsule.CapsuleWriter;
import org.vexor.masque.http1.Http1Connection;
import org.vexor.masque.http2.Http2Connection;
import org.vexor.masque.http2.Http2Options;
import org.vexor.quic.tls.TcpTlsContext;

/// Tests this module's HTTP/2 and HTTP/1.1 clients against its own servers, over TLS.
final class TcpVersionsTest {
  private final MasqueLab lab = new MasqueLab();
  private final EchoServer echo = new EchoServer();
  private Http2Options serverOptions = Http2Options.SERVER;
  private final CompletableFuture<Http2Connection> serverConnection = new CompletableFuture<>();

  @AfterEach
  void closeLab() {
    lab.close();
  }

  private static void close(Channel channel) {
    var _ = channel.close();
  }

  private Channel listen(HttpVersion version) {
    TcpTlsContext tls =
        TcpTlsContext.server(
            MasqueLab.serverTls().withApplicationProtocols(List.of(version.alpn())));
    return lab.register(
        new ServerBootstrap()
            .group(lab.loops())
            .channel(NioServerSocketChannel.class)
            .childHandler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    channel.pipeline().addLast(tls.accept(channel.alloc()));
                    if (version == HttpVersion.HTTP_2) {
                      serverConnection.complete(
                          Http2Connection.server(channel, serverOptions, echo));
                    } else {
                      Http1Connection.server(channel, echo);
                    }
                  }
                })
            .bind(MasqueLab.anyPort())
            .syncUninterruptibly()
            .channel(),
        channel -> channel.close().syncUninterruptibly());
  }

  /// Connects to the server, and returns the result of applying `onHandshake` to the channel as
  /// soon as the TLS handshake completes.
  private <T> T connect(Channel server, HttpVersion version, Function<Channel, T> onHandshake)
      throws Exception {
    TcpTlsContext tls =
        TcpTlsContext.client(
            MasqueLab.clientTls().withApplicationProtocols(List.of(version.alpn())));
    var result = new CompletableFuture<T>();
    var _ =
        new Bootstrap()
            .group(lab.loops())
            .channel(NioSocketChannel.class)
            .handler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    SslHandler handler = tls.connect(channel.alloc(), "localhost", 1);
                    channel.pipeline().addLast(handler);
                    var _ = lab.register(channel, TcpVersionsTest::close);
                    handler
                        .handshakeFuture()
                        .addListener(
                            handshake -> {
                              if (handshake.isSuccess()) {
                                result.complete(onHandshake.apply(channel));
                              } else {
                                result.completeExceptionally(handshake.cause());
                              }
                            });
                  }
                })
            .connect(server.localAddress());
    return MasqueLab.await(result);
  }

  private interface RequestSender {
    void send(RequestHead head, ResponseHandler handler);
  }

  /// Starts a server for `version`, connects to it, and returns a sender of requests on that
  /// connection.
  private RequestSender requestSender(HttpVersion version) throws Exception {
    Channel server = listen(version);
    if (version == HttpVersion.HTTP_1_1) {
      Channel channel = connect(server, version, Function.identity());
      return (head, handler) ->
          channel.eventLoop().execute(() -> Http1Connection.request(channel, head, handler));
    }
    return connectHttp2(server)::request;
  }

  private Http2Connection connectHttp2(Channel server) throws Exception {
    return connect(
        server,
        HttpVersion.HTTP_2,
        channel -> Http2Connection.client(channel, Http2Options.CLIENT));
  }

  private static RequestHead head() {
    return RequestHead.connectUdp("proxy:4443", "/udp/", FieldLines.EMPTY.with("X-Test", "a"));
  }

  @ParameterizedTest
  @EnumSource(names = {"HTTP_2", "HTTP_1_1"})
  void carriesPayloadsInCapsules(HttpVersion version) throws Exception {
    var tunnel = new RecordedTunnel();
    requestSender(version).send(head(), tunnel);
    tunnel.assertEchoes(0, 1, 64, 1_200, UdpFlow.MAX_UDP_PAYLOAD_BYTES);
    assertEquals(
        UdpFlow.Sent.TOO_LARGE,
        tunnel.send(RecordedTunnel.bytes(UdpFlow.MAX_UDP_PAYLOAD_BYTES + 1)));
    RequestHead receivedHead = echo.requestHeads.getFirst();
    assertTrue(receivedHead.isConnectUdp());
    assertEquals("proxy:4443", receivedHead.authority());
    assertEquals("/udp/", receivedHead.path());
    assertEquals("a", receivedHead.fields().single("x-test").orElseThrow());
    assertEquals("?1", tunnel.head.join().fields().single("capsule-protocol").orElseThrow());
    assertEquals(version, tunnel.flow.join().stream().version());
  }

  /// A stream that stayed open would keep its unread frames, and its tunnel's target connection.
  @ParameterizedTest
  @CsvSource({"the peer's reset, 3", "a lost connection, 3", "its own reset, 1"})
  void aPausedHttp2StreamClosesAfter(String ending, int expectedPayloads) throws Exception {
    Http2Connection client = connectHttp2(listen(HttpVersion.HTTP_2));
    var paused = new RecordedTunnel();
    client.request(head(), paused);
    RequestStream clientStream = MasqueLab.await(paused.flow).stream();
    var other = new RecordedTunnel();
    client.request(head(), other);
    other.assertEchoes(1);
    UdpFlow serverFlow = echo.flows.getFirst();
    RequestStream serverStream = serverFlow.stream();
    serverStream.eventLoop().submit(() -> serverStream.setReading(false)).sync();
    for (int i = 0; i < 3; i++) { // the read that was already pending takes the first
      assertEquals(UdpFlow.Sent.QUEUED, paused.send(new byte[1]));
      other.assertEchoes(1);
    }

    switch (ending) {
      case "the peer's reset" ->
          clientStream.eventLoop().execute(() -> clientStream.abort(StreamError.CANCELLED));
      case "a lost connection" -> client.close();
      default -> serverStream.eventLoop().execute(() -> serverStream.abort(StreamError.CANCELLED));
    }
    MasqueLab.await("the stream to close", () -> !serverStream.isOpen());
    assertEquals(expectedPayloads, serverFlow.counters().received());
  }

  @ParameterizedTest
  @EnumSource(names = {"HTTP_2", "HTTP_1_1"})
  void closesCleanlyFromEitherSide(HttpVersion version) throws Exception {
    var firstTunnel = new RecordedTunnel();
    requestSender(version).send(head(), firstTunnel);
    firstTunnel.assertEchoes(10);
    UdpFlow flow = firstTunnel.flow.join();
    flow.stream().eventLoop().execute(flow::close);
    assertEquals(FlowEnd.Kind.LOCAL, MasqueLab.await(firstTunnel.end).kind());
    MasqueLab.await("the server's flow to end", () -> echo.flowEnds.size() == 1);
    assertEquals(FlowEnd.Kind.FINISHED, echo.flowEnds.getFirst().kind());

    var secondTunnel = new RecordedTunnel();
    requestSender(version).send(head(), secondTunnel);
    secondTunnel.assertEchoes(10);
    UdpFlow serverFlow = echo.flows.get(1);
    serverFlow.stream().eventLoop().execute(serverFlow::close);
    assertEquals(FlowEnd.Kind.FINISHED, MasqueLab.await(secondTunnel.end).kind());
  }

  @ParameterizedTest
  @EnumSource(names = {"HTTP_2", "HTTP_1_1"})
  void malformedCapsulesEndTheTunnel(HttpVersion version) throws Exception {
    var tunnel = new RecordedTunnel();
    requestSender(version).send(head(), tunnel);
    tunnel.assertEchoes(10);
    RequestStream stream = tunnel.flow.join().stream();
    ByteBuf truncated = Unpooled.buffer();
    CapsuleWriter.writeHeader(truncated, CapsuleType.DATAGRAM, 100);
    stream
        .eventLoop()
        .execute(
            () -> {
              stream.write(truncated);
              stream.finish();
            });
    MasqueLab.await("the server's flow to end", () -> echo.flowEnds.size() == 1);
    assertEquals(FlowEnd.Kind.MALFORMED, echo.flowEnds.getFirst().kind());
  }

  @ParameterizedTest
  @EnumSource(names = {"HTTP_2", "HTTP_1_1"})
  void respondsToNonTunnelRequests(HttpVersion version) throws Exception {
    var tunnel = new RecordedTunnel();
    requestSender(version)
        .send(
            new RequestHead("GET", Optional.empty(), "https", "proxy", "/", FieldLines.EMPTY),
            tunnel);
    assertEquals(404, MasqueLab.await(tunnel.head).status());
  }

  @Test
  void failsLocallyWithoutExtendedConnect() throws Exception {
    serverOptions =
        new Http2Options(false, serverOptions.streams(), serverOptions.connectionWindowBytes());
    var tunnel = new RecordedTunnel();
    requestSender(HttpVersion.HTTP_2).send(head(), tunnel);
    assertEquals(RequestFailure.Kind.UNSUPPORTED, MasqueLab.await(tunnel.failure).kind());
    assertTrue(echo.requestHeads.isEmpty());
  }

  @Test
  void opensNoMoreStreamsThanAServerAllows() throws Exception {
    serverOptions = serverOptions.withStreams(2);
    RequestSender requestSender = requestSender(HttpVersion.HTTP_2);
    for (int i = 0; i < 2; i++) {
      var tunnel = new RecordedTunnel();
      requestSender.send(head(), tunnel);
      tunnel.assertEchoes(1);
    }
    var thirdTunnel = new RecordedTunnel();
    requestSender.send(head(), thirdTunnel);
    assertEquals(RequestFailure.Kind.NO_STREAM, MasqueLab.await(thirdTunnel.failure).kind());
  }

  @Test
  void goAwayRefusesNewRequestsAndKeepsOpenTunnels() throws Exception {
    Http2Connection connection = connectHttp2(listen(HttpVersion.HTTP_2));
    var tunnel = new RecordedTunnel();
    connection.request(head(), tunnel);
    tunnel.assertEchoes(10);
    MasqueLab.await(serverConnection).refuseFurtherRequests();
    MasqueLab.await(connection.goAway());
    var lateTunnel = new RecordedTunnel();
    connection.request(head(), lateTunnel);
    assertEquals(RequestFailure.Kind.CONNECTION, MasqueLab.await(lateTunnel.failure).kind());
    tunnel.assertEchoes(20);
  }

  /// Sends `request` verbatim, and returns what the server sends until it upgrades or closes the
  /// connection.
  private String sendRaw(HttpVersion version, String request) throws Exception {
    Channel channel = connect(listen(version), version, Function.identity());
    var response = new CompletableFuture<String>();
    var text = new StringBuilder();
    channel
        .pipeline()
        .addLast(
            new ChannelInboundHandlerAdapter() {
              @Override
              public void channelRead(ChannelHandlerContext context, Object message) {
                ByteBuf bytes = (ByteBuf) message;
                text.append(bytes.toString(StandardCharsets.ISO_8859_1));
                bytes.release();
                if (text.indexOf(" 101 ") >= 0) {
                  response.complete(text.toString());
                }
              }

              @Override
              public void channelInactive(ChannelHandlerContext context) {
                response.complete(text.toString());
              }
            });
    var _ = channel.writeAndFlush(Unpooled.copiedBuffer(request, StandardCharsets.ISO_8859_1));
    return MasqueLab.await(response);
  }

  @ParameterizedTest
  @CsvSource({
    "'GET /udp/ HTTP/1.1|Host: p|Connection: keep-alive, Upgrade|Upgrade: connect-udp', 101",
    "GET https://p/udp/ HTTP/1.1|Host: p|Connection: Upgrade|Upgrade: connect-udp, 101",
    "GET /udp/ HTTP/1.1|Connection: Upgrade|Upgrade: connect-udp, 400",
    "GET /udp/ HTTP/1.1|Host: p|Host: p|Connection: Upgrade|Upgrade: connect-udp, 400",
    "GET /udp/ HTTP/1.0|Host: p|Connection: Upgrade|Upgrade: connect-udp, 400",
    "GET /udp/ HTTP/1.1|Host: p|Connection: Upgrade|Upgrade: connect-udp|Content-Length: 0, 101",
    "POST /udp/ HTTP/1.1|Host: p|Connection: Upgrade|Upgrade: connect-udp, 404",
    "GET /udp/ HTTP/1.1|Host: p|Connection: Upgrade|Upgrade: connect-udp|Upgrade: x, 101",
    "GET / HTTP/1.1|Host: p, 404"
  })
  void upgradesOnlyWellFormedRequests(String request, int status) throws Exception {
    String response = sendRaw(HttpVersion.HTTP_1_1, request.replace("|", "\r\n") + "\r\n\r\n");
    assertTrue(response.startsWith("HTTP/1.1 " + status), response);
  }

  @ParameterizedTest
  @ValueSource(strings = {"GET / HTTP/1.1\r\nHost: p\r\n\r\n", "\u0000\u0003abc"})
  void ignoresPipelinedRequests(String trailingData) throws Exception {
    sendRaw(
        HttpVersion.HTTP_1_1,
        "POST / HTTP/1.1\r\nHost: p\r\nContent-Length: 0\r\n\r\n" + trailingData);
    assertEquals(1, echo.requestHeads.size());
  }
}
