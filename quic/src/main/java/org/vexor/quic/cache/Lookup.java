package org.vexor.quic.cache;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.vexor.quic.QuicConnection;
import org.vexor.quic.path.RouteDecision;

/// The result of a cache lookup.
public sealed interface Lookup {
  /// An open connection and its route decision.
  record Open(QuicConnection connection, RouteDecision decision) implements Lookup {}

  /// An attempt is in progress; the stage fails if it does.
  record Connecting(CompletionStage<QuicConnection> connection) implements Lookup {}

  /// The last attempt failed, and the cache retries after `pause`.
  record BackedOff(Duration pause, String why) implements Lookup {}

  /// The cache is closed.
  record Closed() implements Lookup {}
}
