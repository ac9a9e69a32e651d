package org.vexor.base.net;

import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/// Opens WebSockets through a [Connector]. Thread-safe.
final class ConnectorTransport implements WebSocketTransport {
  private final Connector connector;

  /// Created on demand, because a client for TLS loads the trust store.
  private final Map<Boolean, HttpClient> clientsByTls = new HashMap<>();

  private boolean isClosed;

  ConnectorTransport(Connector connector) {
    this.connector = connector;
  }

  @Override
  public CompletableFuture<WebSocket> open(
      WebSocketServer server, Duration timeout, WebSocket.Listener listener) {
    return CompletableFuture.supplyAsync(() -> prepare(server, timeout), Thread::startVirtualThread)
        .thenCompose(
            http ->
                connector.webSocket(http, server.url(), timeout, server.authorization(), listener));
  }

  private HttpClient prepare(WebSocketServer server, Duration timeout) {
    try {
      server.precondition().check();
      return client("wss".equalsIgnoreCase(server.url().getScheme()), timeout);
    } catch (IOException e) {
      throw new CompletionException(e);
    }
  }

  private synchronized HttpClient client(boolean usesTls, Duration timeout) throws IOException {
    if (isClosed) {
      throw new IOException("the WebSocket client is closed");
    }
    return clientsByTls.computeIfAbsent(usesTls, _ -> connector.httpClient(usesTls, timeout));
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    clientsByTls.values().forEach(HttpClient::shutdownNow);
  }
}
