package org.vexor.solana.rpc;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apiguardian.api.API;
import org.vexor.base.net.Connector;
import org.vexor.base.net.WebSocketServer;

/// Opens WebSockets, with proxy authentication. Thread-safe.
@API(status = API.Status.MAINTAINED)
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

  /// Returns the WebSockets of a client's nodes, in its current failover order, without those that
  /// lag behind another. If the client expects a genesis hash, a node is connected to only after it
  /// has reported that hash.
  @API(status = API.Status.INTERNAL)
  public static List<WebSocketServer> servers(RpcClient client) {
    return client.endpointsInOrder().stream()
        .filter(endpoint -> !endpoint.isLagging())
        .map(endpoint -> endpoint.url().webSocketServer(endpoint::verifyGenesis))
        .toList();
  }
}
