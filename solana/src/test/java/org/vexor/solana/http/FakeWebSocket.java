package org.vexor.solana.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// One connection attempt, whose server is played by the test.
final class FakeWebSocket extends ChannelOutboundHandlerAdapter {
  final WebSocketServer server;
  final EmbeddedChannel channel = new EmbeddedChannel();
  final CompletableFuture<Channel> handshake = new CompletableFuture<>();
  final List<String> sent = new ArrayList<>();

  /// The result of each write.
  CompletableFuture<Boolean> write = CompletableFuture.completedFuture(true);

  int pings;

  FakeWebSocket(WebSocketServer server, ChannelHandler handler) {
    this.server = server;
    channel.config().setAutoRead(false);
    channel.pipeline().addLast(this, handler);
  }

  void accept() {
    handshake.complete(channel);
  }

  void receive(String text, boolean last) {
    channel.pipeline().fireChannelRead(new ContinuationWebSocketFrame(last, 0, text));
  }

  void pong() {
    channel.pipeline().fireChannelRead(new PongWebSocketFrame());
  }

  boolean isAborted() {
    return !channel.isOpen();
  }

  @Override
  public void write(ChannelHandlerContext context, Object frame, ChannelPromise promise) {
    if (frame instanceof TextWebSocketFrame text) {
      sent.add(text.text());
    } else {
      pings++;
    }
    ReferenceCountUtil.release(frame);
    var _ =
        write.handle(
            (_, failure) -> failure == null ? promise.trySuccess() : promise.tryFailure(failure));
  }
}
