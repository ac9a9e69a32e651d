package org.vexor.serve.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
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
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Handles the requests of a connection one at a time, until a WebSocket or an event stream takes
/// it over.
final class HttpConnection extends SerialHandler {
  private static final System.Logger LOG = System.getLogger(HttpConnection.class.getName());

  private static final int MIN_CHUNK_BYTES = 32 << 10;

  /// Holds most responses whole.
  private static final int FIRST_CHUNK_BYTES = 64 << 10;

  /// Each chunk costs two thread switches, and each streaming connection holds one.
  private static final int MAX_CHUNK_BYTES = 256 << 10;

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
      Responder responder = site.responder(call.method(), call.path());
      Optional<ServerResponse> response = respondAtOnce(responder, call);
      if (response.isPresent()) {
        finish(context, call, response::get, canChunk);
      } else {
        Thread.ofVirtual()
            .name("http")
            .start(() -> finish(context, call, () -> respond(responder, call), canChunk));
      }
    }
  }

  private static Optional<ServerResponse> respondAtOnce(Responder responder, HttpCall call) {
    try {
      return responder.respondAtOnce(call);
    } catch (RuntimeException e) {
      return Optional.of(internalError(call, e));
    }
  }

  private static ServerResponse respond(Responder responder, HttpCall call) {
    try {
      return responder.respond(call);
    } catch (IOException | RuntimeException e) {
      return internalError(call, e);
    }
  }

  private static ServerResponse internalError(HttpCall call, Exception cause) {
    LOG.log(
        System.Logger.Level.WARNING, "cannot handle " + call.method() + ' ' + call.path(), cause);
    return ServerResponse.INTERNAL_ERROR;
  }

  private void finish(
      ChannelHandlerContext context,
      HttpCall call,
      Supplier<ServerResponse> source,
      boolean canChunk) {
    try {
      ServerResponse response = source.get();
      if (response.stream().isPresent()) {
        sendStreamed(context, response, response.stream().get(), canChunk);
      } else {
        send(context, response, call);
      }
      account.release(call.body().length);
    } finally {
      activity.end();
    }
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

  /// Sends a streamed response. Only one chunk is in flight at a time, so a slow client applies
  /// backpressure to `body`. On a failure the connection is closed without the last chunk, so that
  /// the client can detect the truncation.
  ///
  /// @param canChunk whether the client supports chunked transfer coding, which HTTP/1.0 lacks
  private void sendStreamed(
      ChannelHandlerContext context, ServerResponse response, InputStream body, boolean canChunk) {
    var head =
        new DefaultHttpResponse(
            HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(response.status()));
    response.headers().forEach(head.headers()::set);
    HttpUtil.setTransferEncodingChunked(head, canChunk);
    // A written chunk may still count towards the limit when the next is queued.
    int chunkBytes = Math.clamp(limits.totalBufferBytes() / 256, MIN_CHUNK_BYTES, MAX_CHUNK_BYTES);
    boolean isComplete = false;
    try (body) {
      boolean isOpen = writeAndWait(context, 0, head);
      byte[] chunk = new byte[Math.min(FIRST_CHUNK_BYTES, chunkBytes)];
      while (isOpen && !isComplete) {
        int length = body.readNBytes(chunk, 0, chunk.length);
        ByteBuf content = Unpooled.wrappedBuffer(chunk, 0, length);
        boolean isLast = length < chunk.length;
        isOpen =
            writeAndWait(
                context,
                length,
                isLast ? new DefaultLastHttpContent(content) : new DefaultHttpContent(content));
        isComplete = isOpen && isLast;
        chunk = isLast || chunk.length == chunkBytes ? chunk : new byte[chunkBytes];
      }
    } catch (IOException e) {
      LOG.log(System.Logger.Level.WARNING, "aborted a streamed response: " + e.getMessage());
    } finally {
      if (isComplete) {
        done(context);
      } else {
        var _ = context.close();
      }
    }
  }

  /// Writes a message of `size` bytes and waits for the write to complete. Closes the connection if
  /// the write times out. Returns whether the write succeeded.
  private boolean writeAndWait(ChannelHandlerContext context, int size, Object message) {
    ChannelFuture written = account.write(size, () -> message);
    if (!written.awaitUninterruptibly(limits.writeTimeout().toMillis())) {
      site.refusals()
          .disconnect(
              context.channel(),
              Refusals.Limit.WRITE_TIMEOUT,
              "it has not read its response for " + limits.writeTimeout().toSeconds() + " s");
    }
    return written.isSuccess();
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
