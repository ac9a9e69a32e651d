package org.vexor.solana.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import java.util.concurrent.CompletableFuture;

/// Opens the connections of a [ReconnectingWebSocket].
public interface WebSocketTransport {
  /// Starts a connection attempt without blocking.
  ///
  /// @param handler receives the frames, once the channel's `AUTO_READ` has been set
  CompletableFuture<Channel> open(WebSocketServer server, ChannelHandler handler);

  /// Releases the transport's threads.
  void close();
}
