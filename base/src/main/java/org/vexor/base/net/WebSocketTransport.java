package org.vexor.base.net;

import java.net.http.WebSocket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// Opens the connections of a [ReconnectingWebSocket].
interface WebSocketTransport {
  /// Starts a connection attempt without blocking.
  CompletableFuture<WebSocket> open(
      WebSocketServer server, Duration timeout, WebSocket.Listener listener);

  /// Releases the transport's threads.
  void close();
}
