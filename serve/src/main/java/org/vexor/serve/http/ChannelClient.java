package org.vexor.serve.http;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketFrameEncoder;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// A [SocketClient] that writes text messages to a Netty channel. Unsent messages count against the
/// server's [BufferBudget].
final class ChannelClient implements SocketClient {
  private static final int CLOSE_TIMEOUT_SECONDS = 2;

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
  public void beginCall() {
    ConnectionActivity.of(channel).beginCall();
  }

  @Override
  public void endCall() {
    ConnectionActivity.of(channel).endCall();
  }

  @Override
  public void close() {
    var _ = channel.close();
  }

  /// Waits for the client's Close frame (RFC 6455 §7.1.1). Closing a socket that still receives
  /// data resets the connection, which can discard messages that the client has not read.
  @Override
  public void closeWithError(String reason) {
    if (channel.pipeline().get(WebSocketFrameEncoder.class) == null) {
      close();
      return;
    }
    var _ =
        channel.writeAndFlush(
            new CloseWebSocketFrame(WebSocketCloseStatus.INTERNAL_SERVER_ERROR, reason));
    var _ = channel.eventLoop().schedule(this::close, CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }
}
