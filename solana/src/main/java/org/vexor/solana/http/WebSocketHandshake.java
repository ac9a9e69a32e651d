package org.vexor.solana.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketClientHandshaker;
import io.netty.handler.codec.http.websocketx.WebSocketClientHandshaker13;
import io.netty.handler.codec.http.websocketx.WebSocketFrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocketVersion;
import io.netty.handler.flow.FlowControlHandler;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Upgrades a connection to a WebSocket (RFC 6455 §4.1), and then hands it to another handler.
final class WebSocketHandshake extends SimpleChannelInboundHandler<HttpResponse> {
  private final WebSocketClientHandshaker handshaker;
  private final Duration timeout;
  private final ChannelHandler successor;
  private final CompletableFuture<Channel> opened = new CompletableFuture<>();

  WebSocketHandshake(WebSocketServer server, Duration timeout, ChannelHandler successor) {
    this.timeout = timeout;
    this.successor = successor;
    HttpHeaders headers = new DefaultHttpHeaders().add("User-Agent", HttpClient.USER_AGENT);
    server.authorization().ifPresent(value -> headers.add("Authorization", value));
    // Servers treat a request with an Origin header as a browser's.
    handshaker =
        new WebSocketClientHandshaker13(
            URI.create(server.url().toASCIIString()),
            WebSocketVersion.V13,
            null,
            /* allowExtensions= */ false,
            headers,
            Integer.MAX_VALUE) {
          @Override
          protected FullHttpRequest newHandshakeRequest() {
            FullHttpRequest request = super.newHandshakeRequest();
            request.headers().remove("Origin");
            return request;
          }

          @Override
          protected WebSocketFrameDecoder newWebsocketDecoder() {
            return new FragmentingDecoder();
          }
        };
  }

  CompletableFuture<Channel> start(Channel channel) {
    var timer =
        channel
            .eventLoop()
            .schedule(
                () ->
                    fail(
                        channel,
                        new IOException(
                            "no response to the WebSocket upgrade for "
                                + timeout.toSeconds()
                                + " s")),
                timeout.toNanos(),
                TimeUnit.NANOSECONDS);
    var _ = opened.whenComplete((_, _) -> timer.cancel(false));
    var _ =
        handshaker.handshake(channel).addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
    return opened;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, HttpResponse head) throws IOException {
    if (head.decoderResult().isFailure()) {
      throw new IOException("WebSocket upgrade failed: invalid or incomplete HTTP response");
    } else if (head.status().equals(HttpResponseStatus.UNAUTHORIZED)) {
      throw new IOException(ReconnectingWebSocket.AUTHENTICATION_FAILED);
    } else if (!head.status().equals(HttpResponseStatus.SWITCHING_PROTOCOLS)) {
      throw new IOException(
          "WebSocket upgrade failed: HTTP %d. Check the URL; a reverse proxy must pass the Upgrade header"
              .formatted(head.status().code()));
    }
    handshaker.finishHandshake(
        context.channel(),
        new DefaultFullHttpResponse(
            head.protocolVersion(),
            head.status(),
            Unpooled.EMPTY_BUFFER,
            head.headers(),
            EmptyHttpHeaders.INSTANCE));
    context.channel().config().setAutoRead(false);
    context.pipeline().addLast(new FlowControlHandler(), successor).remove(this);
    boolean _ = opened.complete(context.channel());
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    fail(
        context.channel(),
        new IOException("the connection was closed during the WebSocket upgrade"));
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    fail(context.channel(), cause);
  }

  private void fail(Channel channel, Throwable cause) {
    if (opened.completeExceptionally(cause)) {
      var _ = channel.close();
    }
  }
}
