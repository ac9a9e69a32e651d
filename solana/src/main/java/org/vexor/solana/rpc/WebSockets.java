package org.vexor.solana.rpc;

import java.util.List;
import org.vexor.solana.http.WebSocketServer;

/// Opens WebSockets, with proxy authentication. Thread-safe.
public final class WebSockets {
  private WebSockets() {}

  /// Returns the WebSockets of a client's nodes, in its current failover order, without those that
  /// lag behind another. If the client expects a genesis hash, a node is connected to only after it
  /// has reported that hash.
  public static List<WebSocketServer> servers(RpcClient client) {
    return client.endpointsInOrder().stream()
        .filter(endpoint -> !endpoint.isLagging())
        .map(endpoint -> endpoint.url().webSocketServer(endpoint::verifyGenesis))
        .toList();
  }
}
