package org.vexor.serve.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CorruptedWebSocketFrameException;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketServerProtocolHandler.HandshakeComplete;
import io.netty.handler.timeout.IdleStateEvent;
import org.jspecify.annotations.Nullable;

/// The server side of a WebSocket connection. It passes text messages to a [SocketListener], and
/// reads the next message only when the listener has processed the previous one.
final class SocketConnection extends SerialHandler {
  /// The number of ping intervals without input after which the connection is closed.
  static final int PINGS_PER_TIMEOUT = 4;

  private final HttpCall call;
  private final SocketListener listener;
  private final BufferBudget.Account account;
  private final Refusals refusals;
  private @Nullable SocketClient client;
  private int idleIntervals;

  SocketConnection(
      HttpCall call, SocketListener listener, BufferBudget.Account account, Refusals refusals) {
    this.account = account;
    this.refusals = refusals;
    this.call = call;
    this.listener = listener;
  }

  int maxMessageBytes() {
    return listener.maxMessageBytes();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof HandshakeComplete) {
      client = new ChannelClient(context.channel(), account, TextWebSocketFrame::new);
      listener.onConnect(call, client);
    } else if (event instanceof IdleStateEvent idle) {
      idleIntervals = idle.isFirst() ? 1 : idleIntervals + 1;
      if (idleIntervals < PINGS_PER_TIMEOUT) {
        var _ = context.writeAndFlush(new PingWebSocketFrame()); // RFC 6455 §5.5.2
      } else {
        refusals.disconnect(
            context.channel(),
            Refusals.Limit.PING_TIMEOUT,
            "it does not respond to WebSocket pings");
      }
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    // TooLongFrameException means a fragmented message that is too long. For a single frame that is
    // too long, the decoder has already sent a close frame.
    if (cause instanceof TooLongFrameException) {
      refusals.add(Refusals.Limit.MESSAGE_SIZE);
      var _ =
          context.writeAndFlush(
              new CloseWebSocketFrame(
                  WebSocketCloseStatus.MESSAGE_TOO_BIG,
                  "the message exceeds the limit of " + maxMessageBytes() + " bytes"));
    } else if (cause instanceof CorruptedWebSocketFrameException corrupted
        && corrupted.closeStatus().equals(WebSocketCloseStatus.MESSAGE_TOO_BIG)) {
      refusals.add(Refusals.Limit.MESSAGE_SIZE);
    }
    super.exceptionCaught(context, cause);
  }

  @Override
  void process(ChannelHandlerContext context, Object frame) {
    SocketClient sender = client;
    if (sender == null || !(frame instanceof TextWebSocketFrame message)) {
      done(context);
      return;
    }
    String text = message.text();
    Thread.ofVirtual()
        .name("http-socket")
        .start(
            () -> {
              try {
                listener.onMessage(sender, text);
              } finally {
                done(context);
              }
            });
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    if (client != null) {
      listener.onDisconnect(client);
      client = null;
    }
    context.fireChannelInactive();
  }
}
