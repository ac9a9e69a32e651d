package org.vexor.serve.http;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.websocketx.WebSocketFrameAggregator;
import io.netty.handler.codec.http.websocketx.WebSocketServerProtocolConfig;
import io.netty.handler.codec.http.websocketx.WebSocketServerProtocolHandler;
import io.netty.handler.timeout.IdleStateHandler;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.vexor.solana.http.Futures;

/// Handles the requests of a connection one at a time, until a WebSocket or an event stream takes
/// it over.
final class HttpConnection extends SerialHandler {
  private static final System.Logger LOG = System.getLogger(HttpConnection.class.getName());

  private final HttpSite site;
  private final HttpLimits limits;
  private final BufferBudget.Account account;
  private final RequestActivity activity;
  private final ConnectionLimit connectionLimit;

  HttpConnection(
      HttpSite site,
      HttpLimits limits,
      BufferBudget.Account account,
      RequestActivity activity,
      ConnectionLimit connectionLimit) {
    this.connectionLimit = connectionLimit;
    this.activity = activity;
    this.site = site;
    this.limits = limits;
    this.account = account;
  }

  @Override
  void process(ChannelHandlerContext context, Object message) {
    if (!(message instanceof FullHttpRequest request)) {
      done(context);
      return;
    }
    var call =
        new HttpCall(
            request, ByteBufUtil.getBytes(request.content()), context.channel().remoteAddress());
    Optional<ServerResponse> rejection = site.applyGuard(call);
    if (rejection.isPresent()) {
      ConnectionActivity.of(context.channel()).reject();
      send(context, rejection.get(), call);
      return;
    }
    boolean isUpgrade =
        call.header("Upgrade")
            .filter(HttpHeaderValues.WEBSOCKET::contentEqualsIgnoreCase)
            .isPresent();
    Optional<SocketListener> socketListener =
        isUpgrade ? site.socket(call.path()) : Optional.empty();
    Optional<EventSource> eventSource =
        call.method().equals("GET") ? site.events(call.path()) : Optional.empty();
    if (socketListener.isPresent() && !connectionLimit.admitWebSocket(context.channel())) {
      var _ =
          context
              .writeAndFlush(HttpLimits.rejection(503, "the limit of WebSockets is reached"))
              .addListener(ChannelFutureListener.CLOSE);
    } else if (socketListener.isPresent()) {
      upgrade(
          context,
          request.retain(),
          new SocketConnection(call, socketListener.get(), account, site.refusals()));
    } else if (eventSource.isPresent()) {
      var _ =
          context
              .pipeline()
              .replace(this, "events", new EventConnection(call, eventSource.get(), account));
    } else if (account.charge(call.body().length)) {
      boolean canChunk = !request.protocolVersion().equals(HttpVersion.HTTP_1_0);
      activity.begin();
      var _ =
          respond(site.responder(call.method(), call.path()), call, context.channel().eventLoop())
              .exceptionally(failure -> internalError(call, failure))
              .thenCompose(response -> finish(context, call, response, canChunk))
              .whenComplete(
                  (_, failure) -> {
                    account.release(call.body().length);
                    activity.end();
                    if (failure != null) {
                      var _ = internalError(call, failure);
                      var _ = context.close();
                    }
                  });
    }
  }

  private static CompletableFuture<ServerResponse> respond(
      Responder responder, HttpCall call, EventLoop loop) {
    try {
      return responder
          .respondOnLoop(call, loop)
          .orElseGet(() -> Futures.onVirtualThread(() -> responder.respond(call)));
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private static ServerResponse internalError(HttpCall call, Throwable failure) {
    LOG.log(
        System.Logger.Level.WARNING,
        "cannot handle " + call.method() + ' ' + call.path(),
        Futures.cause(failure));
    return ServerResponse.INTERNAL_ERROR;
  }

  /// Sends a response. If a streamed one fails, the connection is closed without the last chunk, so
  /// that the client can detect the truncation.
  ///
  /// @param canChunk whether the client supports chunked transfer coding, which HTTP/1.0 lacks
  private CompletableFuture<Void> finish(
      ChannelHandlerContext context, HttpCall call, ServerResponse response, boolean canChunk) {
    if (response.stream().isEmpty()) {
      send(context, response, call);
      return CompletableFuture.completedFuture(null);
    }
    var head =
        new DefaultHttpResponse(
            HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(response.status()));
    response.headers().forEach(head.headers()::set);
    HttpUtil.setTransferEncodingChunked(head, canChunk);
    return new BodyWriter(
            context.channel(), account, limits, site.refusals(), response.stream().get())
        .send(head, response.body())
        .thenAccept(
            isComplete -> {
              if (isComplete) {
                done(context);
              } else {
                var _ = context.close();
              }
            });
  }

  /// Sends a response with a complete body. The next request is read only after this response is
  /// written, which bounds the buffering for pipelined requests.
  private void send(ChannelHandlerContext context, ServerResponse response, HttpCall call) {
    byte[] body = call.method().equals("HEAD") ? new byte[0] : response.body();
    Supplier<Object> messageFactory =
        () -> {
          var fullResponse =
              new DefaultFullHttpResponse(
                  HttpVersion.HTTP_1_1,
                  HttpResponseStatus.valueOf(response.status()),
                  Unpooled.wrappedBuffer(body));
          response.headers().forEach(fullResponse.headers()::set);
          if (response.status() != HttpResponseStatus.NO_CONTENT.code()) {
            fullResponse.headers().set(HttpHeaderNames.CONTENT_LENGTH, response.body().length);
          }
          return fullResponse;
        };
    var _ = account.write(body.length, messageFactory).addListener(_ -> done(context));
  }

  /// Upgrades the connection to a WebSocket. Netty's handler validates the handshake and responds
  /// to pings.
  private void upgrade(
      ChannelHandlerContext context, FullHttpRequest request, SocketConnection connection) {
    var config =
        WebSocketServerProtocolConfig.newBuilder()
            .websocketPath(request.uri())
            .maxFramePayloadLength(connection.maxMessageBytes())
            // As Agave. After Netty's default, the status 1000, SDKs neither reconnect nor report
            // an error.
            .sendCloseFrame(null)
            .build();
    long pingIntervalMs = limits.idleTimeout().toMillis() / SocketConnection.PINGS_PER_TIMEOUT;
    var _ =
        context
            .pipeline()
            .replace(
                IdleStateHandler.class,
                "ping",
                new IdleStateHandler(pingIntervalMs, 0, 0, TimeUnit.MILLISECONDS));
    context
        .pipeline()
        .addLast(
            new WebSocketServerProtocolHandler(config),
            new WebSocketFrameAggregator(connection.maxMessageBytes()),
            connection);
    context.fireChannelRead(request);
    context.pipeline().remove(this);
    ConnectionActivity.of(context.channel()).restartGracePeriod();
  }
}
