package org.vexor.serve.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketServerProtocolHandler.HandshakeComplete;
import org.jspecify.annotations.Nullable;

/// A WebSocket: the next message is read when its listener is done with the last.
final class SocketConnection extends SerialHandler {
  private final HttpCall call;
  private final SocketListener listener;
  private @Nullable SocketClient client;

  SocketConnection(HttpCall call, SocketListener listener) {
    this.call = call;
    this.listener = listener;
  }

  int mostBytes() {
    return listener.mostBytes();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof HandshakeComplete) {
      client = new ChannelClient(context.channel(), TextWebSocketFrame::new);
      listener.joined(call, client);
    }
    super.userEventTriggered(context, event);
  }

  @Override
  void take(ChannelHandlerContext context, Object frame) {
    SocketClient from = client;
    if (from == null || !(frame instanceof TextWebSocketFrame message)) {
      done(context);
      return;
    }
    String text = message.text();
    Thread.ofVirtual()
        .name("http-socket")
        .start(
            () -> {
              try {
                listener.received(from, text);
              } finally {
                done(context);
              }
            });
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    if (client != null) {
      listener.left(client);
      client = null;
    }
    context.fireChannelInactive();
  }
}
