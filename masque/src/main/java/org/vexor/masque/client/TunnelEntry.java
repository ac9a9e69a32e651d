package org.vexor.masque.client;

import java.util.Optional;

/// The control state of one tunnel. Confined to the control loop.
final class TunnelEntry {
  final ManagedTunnel tunnel;

  /// The connection that carries it, or on which it is being opened.
  Optional<LinkState> link = Optional.empty();

  /// Whether a response is pending.
  boolean opening;

  /// Consecutive refusals and losses, for the backoff.
  int failures;

  /// The `System.nanoTime` at which it last opened.
  long openedNs;

  TunnelEntry(ManagedTunnel tunnel) {
    this.tunnel = tunnel;
  }

  void moveTo(LinkState next) {
    detach();
    link = Optional.of(next);
    next.tunnels++;
  }

  void detach() {
    link.ifPresent(
        current -> {
          current.tunnels--;
          // A stream has become available.
          current.isAtStreamLimit = false;
        });
    link = Optional.empty();
  }
}
