package org.vexor.serve.http;

import io.netty.channel.Channel;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/// Writes to a connection, and cuts off who does not read.
final class ChannelClient implements SocketClient {
  private static final int MOST_WAITING = 1_024;

  private final Channel channel;
  private final Function<String, Object> message;
  private final AtomicInteger waiting = new AtomicInteger();

  /// @param message makes of a text what the connection's codec takes
  ChannelClient(Channel channel, Function<String, Object> message) {
    this.channel = channel;
    this.message = message;
  }

  @Override
  public void send(String text) {
    if (waiting.incrementAndGet() > MOST_WAITING) {
      close();
      return;
    }
    var _ = channel.writeAndFlush(message.apply(text)).addListener(_ -> waiting.decrementAndGet());
  }

  @Override
  public void close() {
    var _ = channel.close();
  }
}
