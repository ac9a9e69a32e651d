package org.vexor.masque.proxy.tunnel;

import java.util.Locale;

/// Why the proxy dropped a datagram.
public enum TunnelDrop {
  /// It arrived before the target was connected, and the buffer was full.
  EARLY_FULL,
  /// It was buffered for a tunnel that was then refused or closed.
  EARLY_UNUSED,
  /// The client's rate limit is exceeded.
  RATE,
  /// The target has never responded, and the `unanswered` limit is reached.
  UNANSWERED,
  /// It exceeds the path MTU towards the target.
  TOO_LARGE,
  /// Sent from a bound port to a destination that access control denies.
  PROHIBITED,
  /// Received on a bound port from a peer for which the client has no context.
  NO_CONTEXT;

  /// The name in metrics.
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
