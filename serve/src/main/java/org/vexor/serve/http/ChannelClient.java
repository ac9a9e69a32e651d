package org.vexor.serve.http;

import io.netty.channel.Channel;
import java.util.function.Function;

/// Writes text messages to a connection, within its [BufferBudget].
final class ChannelClient implements SocketClient {
  private final Channel channel;
  private final BufferBudget.Account account;
  private final Function<String, Object> encoder;

  /// @param encoder wraps a text for the connection's codec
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
}
