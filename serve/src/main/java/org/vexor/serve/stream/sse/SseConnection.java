package org.vexor.serve.stream.sse;

import io.grpc.StatusRuntimeException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.vexor.serve.stream.access.AccessControl;

/// One HTTP connection: authenticates its request and then carries events.
final class SseConnection extends SimpleChannelInboundHandler<HttpRequest> {
  private static final int MAX_QUEUED_BYTES = 16 << 20;
  private static final int REQUEST_TIMEOUT_SECONDS = 10;
  private static final int PING_SECONDS = 10;
  private static final String BEARER = "Bearer ";

  private final Channel channel;
  private final SseFeed feed;
  private final AccessControl access;
  private AccessControl.@Nullable Permit permit;
  private int seconds;

  /// Live events are delivered from this slot on.
  long liveFrom = Long.MAX_VALUE;

  SseConnection(Channel channel, SseFeed feed, AccessControl access) {
    this.channel = channel;
    this.feed = feed;
    this.access = access;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, HttpRequest request) {
    if (permit != null || request.decoderResult().isFailure()) {
      close();
      return;
    }
    var uri = new QueryStringDecoder(request.uri());
    Optional<String> from = header(request, "Last-Event-ID").or(() -> parameter(uri, "from_slot"));
    Optional<String> token =
        header(request, "x-token")
            .or(
                () ->
                    header(request, "Authorization")
                        .filter(value -> value.startsWith(BEARER))
                        .map(value -> value.substring(BEARER.length())))
            .or(() -> parameter(uri, "token"));
    if (!uri.path().equals("/entries")) {
      refuse(HttpResponseStatus.NOT_FOUND, "events are at /entries");
    } else if (!request.method().equals(HttpMethod.GET)) {
      refuse(HttpResponseStatus.METHOD_NOT_ALLOWED, "use GET");
    } else if (from.isPresent() && !from.get().matches("[0-9]{1,18}")) {
      refuse(HttpResponseStatus.BAD_REQUEST, "Last-Event-ID and from_slot must be a slot number");
    } else {
      access
          .authenticate(token)
          .ifPresentOrElse(
              client -> accept(client, from.map(Long::valueOf)),
              () -> refuse(HttpResponseStatus.UNAUTHORIZED, "missing or invalid token"));
    }
  }

  private static Optional<String> header(HttpRequest request, String name) {
    return Optional.ofNullable(request.headers().get(name)).filter(value -> !value.isEmpty());
  }

  private static Optional<String> parameter(QueryStringDecoder uri, String name) {
    return uri.parameters().getOrDefault(name, List.of()).stream().findFirst();
  }

  private void accept(AccessControl.Client client, Optional<Long> fromSlot) {
    try {
      permit = access.admit(client);
    } catch (StatusRuntimeException e) {
      refuse(HttpResponseStatus.TOO_MANY_REQUESTS, String.valueOf(e.getStatus().getDescription()));
      return;
    }
    var response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
    HttpUtil.setTransferEncodingChunked(response, true);
    response
        .headers()
        .set(HttpHeaderNames.CONTENT_TYPE, "text/event-stream")
        .set(HttpHeaderNames.CACHE_CONTROL, "no-store")
        .set("X-Accel-Buffering", "no");
    var _ = channel.writeAndFlush(response);
    feed.join(this, fromSlot);
  }

  private void refuse(HttpResponseStatus status, String reason) {
    var response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            status,
            Unpooled.copiedBuffer(reason + "\n", StandardCharsets.UTF_8));
    HttpUtil.setContentLength(response, response.content().readableBytes());
    HttpUtil.setKeepAlive(response, false);
    if (status.equals(HttpResponseStatus.UNAUTHORIZED)) {
      response.headers().set(HttpHeaderNames.WWW_AUTHENTICATE, "Bearer");
    }
    var _ = channel.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
  }

  /// Sends one buffer to several connections, so that slow ones share their backlog.
  static void send(List<SseConnection> audience, String text) {
    ByteBuf bytes = ByteBufUtil.writeAscii(ByteBufAllocator.DEFAULT, text);
    for (SseConnection each : audience) {
      if (each.channel.isActive() && each.channel.bytesBeforeWritable() > MAX_QUEUED_BYTES) {
        each.feed.slowReaders.incrementAndGet();
        each.close();
      } else {
        var _ = each.channel.writeAndFlush(new DefaultHttpContent(bytes.retainedDuplicate()));
      }
    }
    bytes.release();
  }

  boolean hasRoom() {
    return channel.isWritable();
  }

  void everySecond() {
    seconds++;
    if (permit == null ? seconds > REQUEST_TIMEOUT_SECONDS : permit.isRevoked()) {
      close();
    } else if (permit != null && seconds % PING_SECONDS == 0) {
      send(List.of(this), ": ping\n\n");
    }
  }

  void close() {
    var _ = channel.close();
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    feed.wake();
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    if (permit != null) {
      permit.release();
      feed.leave(this);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    close(); // a reset connection or a malformed URI
  }
}
