package org.vexor.quic.cache;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.vexor.quic.QuicConnection;
import org.vexor.quic.path.RouteDecision;

/// The result of a cache lookup.
public sealed interface Lookup {
  /// An open connection and its route decision.
  record Open(QuicConnection connection, RouteDecision decision) implements Lookup {}

  /// A connection attempt is in progress. The stage completes with the connection, or fails if the
  /// attempt fails.
  record Connecting(CompletionStage<QuicConnection> connection) implements Lookup {}

  /// The last attempt failed or the connection was lost, and the cache is waiting to reconnect.
  ///
  /// @param pause the remaining backoff until the next attempt
  /// @param reason a description of the last failure
  record BackedOff(Duration pause, String reason) implements Lookup {}

  /// The cache is closed.
  record Closed() implements Lookup {}
}
