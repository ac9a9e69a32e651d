package org.vexor.solana.rpc;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.vexor.base.net.Connector;

/// Opens WebSockets, with proxy authentication. Thread-safe.
public final class WebSockets {
  private WebSockets() {}

  /// Opens a WebSocket without blocking.
  ///
  /// @param timeout for the connection and the opening handshake
  /// @param authorization the `Authorization` header for the server
  public static CompletableFuture<WebSocket> open(
      HttpClient http,
      URI url,
      Duration timeout,
      Optional<String> authorization,
      WebSocket.Listener listener) {
    return Connector.SYSTEM.webSocket(http, url, timeout, authorization, listener);
  }
}
