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
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.vexor.serve.http.ConnectionActivity;
import org.vexor.serve.stream.access.AccessControl;
import org.vexor.serve.stream.access.Disconnect;

/// One HTTP connection to the server-sent events port. It authenticates the request and then writes
/// the events that the [SseFeed] delivers from the stream thread. Confined to its Netty event loop,
/// except where noted.
public final class SseConnection extends SimpleChannelInboundHandler<HttpRequest> {
  /// The maximum number of events in flight: queued on the event loop, but not yet written to the
  /// channel.
  private static final int MAX_IN_FLIGHT = 32;

  private static final int STALL_TIMEOUT_SECONDS = 120;
  private static final int REQUEST_TIMEOUT_SECONDS = 10;
  private static final int PING_INTERVAL_SECONDS = 10;
  private static final String BEARER = "Bearer ";

  private final Channel channel;
  private final SseFeed feed;
  private final AccessControl accessControl;
  private final AtomicInteger inFlight = new AtomicInteger();

  /// The client's subscription permit; null until the request has been authenticated and admitted.
  private volatile AccessControl.@Nullable Permit permit;

  private int ageSeconds;
  private int stalledSeconds;

  SseConnection(Channel channel, SseFeed feed, AccessControl accessControl) {
    this.channel = channel;
    this.feed = feed;
    this.accessControl = accessControl;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, HttpRequest request) {
    if (permit != null) {
      close();
      return;
    }
    var uri = new QueryStringDecoder(request.uri());
    Optional<String> resumeSlot =
        header(request, "Last-Event-ID")
            .or(() -> parameter(uri, "from_slot"))
            .filter(id -> !id.equals(SseEvents.LIVE_ID));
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
    } else if (resumeSlot.isPresent() && !resumeSlot.get().matches("[0-9]{1,18}")) {
      refuse(HttpResponseStatus.BAD_REQUEST, "Last-Event-ID and from_slot must be a slot number");
    } else {
      accessControl
          .authenticate(token)
          .ifPresentOrElse(
              client -> accept(client, resumeSlot.map(Long::valueOf)),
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
      permit = accessControl.admit(client, "SSE", channel.remoteAddress());
    } catch (StatusRuntimeException e) {
      refuse(HttpResponseStatus.TOO_MANY_REQUESTS, String.valueOf(e.getStatus().getDescription()));
      return;
    }
    ConnectionActivity.of(channel).beginCall();
    var response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
    HttpUtil.setTransferEncodingChunked(response, true);
    response
        .headers()
        .set(HttpHeaderNames.CONTENT_TYPE, "text/event-stream")
        .set(HttpHeaderNames.CACHE_CONTROL, "no-store")
        .set("X-Accel-Buffering", "no");
    var _ = channel.write(response);
    feed.subscribe(this, fromSlot);
  }

  /// Flushes the response header. Called on the stream thread while it subscribes the connection,
  /// so that a client that has received the header misses no later event.
  void flushResponseHeader() {
    channel.flush();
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

  /// Sends the same text to several connections. They share one buffer, so that slow connections do
  /// not each hold a copy.
  static void send(List<SseConnection> recipients, String text) {
    ByteBuf bytes = ByteBufUtil.writeAscii(ByteBufAllocator.DEFAULT, text);
    for (SseConnection recipient : recipients) {
      var _ = recipient.channel.writeAndFlush(new DefaultHttpContent(bytes.retainedDuplicate()));
    }
    bytes.release();
  }

  /// Whether the connection can take another event. Thread-safe.
  boolean hasRoom() {
    return inFlight.get() < MAX_IN_FLIGHT && channel.isWritable();
  }

  /// See [AccessControl.Permit#isLowPriority]. Thread-safe.
  boolean isLowPriority() {
    return Objects.requireNonNull(permit).isLowPriority();
  }

  /// Counts an event as in flight until [#onEventWritten] is called. Thread-safe.
  void onEventQueued() {
    inFlight.incrementAndGet();
  }

  /// Counts an in-flight event as written, and resumes delivery if the limit had been reached.
  void onEventWritten() {
    if (inFlight.getAndDecrement() == MAX_IN_FLIGHT) {
      feed.wake();
    }
  }

  /// Records the connection's lag and queued bytes in the metrics of the client's access token.
  /// Thread-safe.
  void recordMetrics(long lagSlots) {
    Objects.requireNonNull(permit)
        .recordMetrics(lagSlots, channel.isActive() ? channel.bytesBeforeWritable() : 0);
  }

  /// Enforces the request timeout, token revocation and the stall timeout, and sends keep-alive
  /// pings. Call once per second.
  void onTimerTick() {
    ageSeconds++;
    AccessControl.Permit currentPermit = permit;
    if (currentPermit == null) {
      if (ageSeconds > REQUEST_TIMEOUT_SECONDS) {
        close();
      }
    } else if (currentPermit.isRevoked()) {
      disconnect(Disconnect.REVOKED, "the token was revoked");
    } else if (currentPermit.isEvicted()) {
      disconnect(Disconnect.REFUSED, AccessControl.EVICTED);
    } else if (!channel.isWritable() && ++stalledSeconds > STALL_TIMEOUT_SECONDS) {
      disconnect(Disconnect.STALLED, "nothing read for " + STALL_TIMEOUT_SECONDS + " s");
    } else if (ageSeconds % PING_INTERVAL_SECONDS == 0) {
      send(List.of(this), ": ping\n\n");
    }
  }

  /// Sends `text` as an event-stream comment, records `reason` in the metrics, and closes the
  /// connection. The client can resume from its last event ID.
  void disconnect(Disconnect reason, String text) {
    if (channel.isActive()) {
      Objects.requireNonNull(permit).recordDisconnect(reason);
      send(List.of(this), ": " + text + "\n\n");
      var _ = channel.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT);
      close();
    }
  }

  void close() {
    var _ = channel.close();
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    stalledSeconds = 0;
    feed.wake();
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    AccessControl.Permit currentPermit = permit;
    if (currentPermit != null) {
      currentPermit.release();
      feed.unsubscribe(this);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    close(); // for example after a connection reset or a malformed URI
  }
}
