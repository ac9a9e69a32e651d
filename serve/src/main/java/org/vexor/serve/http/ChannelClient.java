package org.vexor.serve.http;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketFrameEncoder;
import java.util.function.Function;

/// A [SocketClient] that writes text messages to a Netty channel. Unsent messages count against the
/// server's [BufferBudget].
final class ChannelClient implements SocketClient {
  private final Channel channel;
  private final BufferBudget.Account account;
  private final Function<String, Object> encoder;

  /// Creates a client for `channel`.
  ///
  /// @param account tracks the bytes that this channel buffers
  /// @param encoder converts a text to the object that the channel's codec expects, such as a
  ///   WebSocket frame
  ChannelClient(Channel channel, BufferBudget.Account account, Function<String, Object> encoder) {
    this.channel = channel;
    this.account = account;
    this.encoder = encoder;
  }

  @Override
  public void send(String text) {
    var _ = account.write(text.length(), () -> encoder.apply(text));
  }

  @Override
  public void close() {
    var _ = channel.close();
  }

  @Override
  public void closeWithError(String reason) {
    if (channel.pipeline().get(WebSocketFrameEncoder.class) != null) {
      var _ =
          channel.writeAndFlush(
              new CloseWebSocketFrame(WebSocketCloseStatus.INTERNAL_SERVER_ERROR, reason));
    }
    close();
  }
}
