package org.vexor.quic;

import io.netty.channel.ChannelInitializer;
import io.netty.handler.codec.quic.QuicStreamChannel;

/// Initializes the pipeline of a locally opened stream.
final class LocalStreamInitializer extends ChannelInitializer<QuicStreamChannel> {
  private final QuicConnection connection;
  private final StreamReceiver receiver;

  LocalStreamInitializer(QuicConnection connection, StreamReceiver receiver) {
    this.connection = connection;
    this.receiver = receiver;
  }

  @Override
  protected void initChannel(QuicStreamChannel channel) {
    channel.pipeline().addLast(new StreamDriver(connection, channel, _ -> receiver));
  }
}
