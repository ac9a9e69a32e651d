package org.vexor.serve.http;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.websocketx.WebSocketFrameAggregator;
import io.netty.handler.codec.http.websocketx.WebSocketServerProtocolConfig;
import io.netty.handler.codec.http.websocketx.WebSocketServerProtocolHandler;
import java.io.IOException;
import java.util.Optional;
import java.util.logging.Level;
import java.util.logging.Logger;

/// Takes the requests of a connection one by one; a WebSocket or a reader of events takes it over.
final class HttpConnection extends SerialHandler {
  private static final Logger LOG = Logger.getLogger(HttpConnection.class.getName());

  private final HttpSite site;

  HttpConnection(HttpSite site) {
    this.site = site;
  }

  @Override
  void take(ChannelHandlerContext context, Object message) {
    if (!(message instanceof FullHttpRequest request)) {
      done(context);
      return;
    }
    if (request.decoderResult().isFailure()) {
      send(context, HttpAnswer.empty(400), false);
      var _ = context.close();
      return;
    }
    var call =
        new HttpCall(
            request.method().name(),
            request.uri(),
            request.headers(),
            ByteBufUtil.getBytes(request.content()));
    Optional<HttpAnswer> refusal = site.refusal(call);
    if (refusal.isPresent()) {
      send(context, refusal.get(), call.method().equals("HEAD"));
      done(context);
      return;
    }
    boolean upgrades =
        call.header("Upgrade")
            .filter(HttpHeaderValues.WEBSOCKET::contentEqualsIgnoreCase)
            .isPresent();
    Optional<SocketListener> socket = upgrades ? site.socket(call.path()) : Optional.empty();
    Optional<EventSource> events =
        call.method().equals("GET") ? site.events(call.path()) : Optional.empty();
    if (socket.isPresent()) {
      upgrade(context, request.retain(), new SocketConnection(call, socket.get()));
    } else if (events.isPresent()) {
      var _ = context.pipeline().replace(this, "events", new EventConnection(call, events.get()));
    } else {
      Thread.ofVirtual().name("http").start(() -> answer(context, call));
    }
  }

  private void answer(ChannelHandlerContext context, HttpCall call) {
    HttpAnswer answer;
    try {
      answer = site.responder(call.method(), call.path()).answer(call);
    } catch (IOException | RuntimeException e) {
      LOG.log(Level.WARNING, e, () -> "cannot handle " + call.method() + ' ' + call.path());
      answer = HttpAnswer.FAILED;
    }
    send(context, answer, call.method().equals("HEAD"));
    done(context);
  }

  private static void send(ChannelHandlerContext context, HttpAnswer answer, boolean headersOnly) {
    var response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            HttpResponseStatus.valueOf(answer.status()),
            headersOnly ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(answer.body()));
    answer.headers().forEach(response.headers()::set);
    if (answer.status() != HttpResponseStatus.NO_CONTENT.code()) {
      response.headers().set(HttpHeaderNames.CONTENT_LENGTH, answer.body().length);
    }
    var _ = context.writeAndFlush(response);
  }

  /// From here on the library speaks: it checks the request, and answers pings.
  private void upgrade(
      ChannelHandlerContext context, FullHttpRequest request, SocketConnection connection) {
    var config =
        WebSocketServerProtocolConfig.newBuilder()
            .websocketPath(request.uri())
            .maxFramePayloadLength(connection.mostBytes())
            .build();
    context
        .pipeline()
        .addLast(
            new WebSocketServerProtocolHandler(config),
            new WebSocketFrameAggregator(connection.mostBytes()),
            connection);
    context.fireChannelRead(request);
    context.pipeline().remove(this);
  }
}
