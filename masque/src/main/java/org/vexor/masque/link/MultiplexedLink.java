package org.vexor.masque.link;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// The base class of links whose requests share one HTTP/2 or HTTP/3 connection. The link ends when
/// that connection closes or the proxy sends GOAWAY.
abstract class MultiplexedLink implements ProxyLink {
  private final CompletableFuture<String> closed = new CompletableFuture<>();
  private final Runnable closeConnection;

  MultiplexedLink(CompletionStage<?> goAway, Runnable closeConnection) {
    this.closeConnection = closeConnection;
    var _ = goAway.thenRun(() -> closed.complete("the proxy accepts no new requests (GOAWAY)"));
  }

  /// Completes [#closed], unless the link has already ended.
  final void onClosed(String reason) {
    closed.complete(reason);
  }

  @Override
  public final CompletionStage<String> closed() {
    return closed.minimalCompletionStage();
  }

  @Override
  public final void close(String reason) {
    onClosed(reason);
    closeConnection.run();
  }
}
