package org.vexor.masque.client;

import java.util.Optional;

/// The state that [TunnelOpener] holds for one tunnel. Confined to the client's control event loop.
final class TunnelEntry {
  final Reopenable tunnel;

  /// The connection that carries the tunnel. It changes only when a move has succeeded.
  Optional<LinkState> link = Optional.empty();

  /// Whether the tunnel's request is waiting for the proxy's response.
  boolean isOpening;

  /// Whether a retry is scheduled.
  boolean isBackingOff;

  /// The number of times that the tunnel was retried after a refusal or a failure, which determines
  /// the retry backoff. [TunnelOpener] resets it after the tunnel has stayed open for a while.
  int failureCount;

  /// The `System.nanoTime` at which the tunnel last opened.
  long openedNs;

  TunnelEntry(Reopenable tunnel) {
    this.tunnel = tunnel;
  }

  /// Removes the tunnel from its connection, if it has one.
  void detach() {
    // Detaching frees the tunnel's stream, so the connection can accept another request.
    link.ifPresent(oldLink -> oldLink.isAtStreamLimit = false);
    link = Optional.empty();
  }
}
