package org.vexor.quic.cache;

import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.vexor.quic.ConnectRequest;
import org.vexor.quic.path.RouteDecision;
import org.vexor.quic.path.RoutedConnection;

/// Opens the connections of a cache; usually [org.vexor.quic.path.PathSelector#connect].
@FunctionalInterface
public interface Connector {
  CompletionStage<RoutedConnection> connect(ConnectRequest request);

  /// Tries to connect over a better route than that of an open connection, which is left untouched.
  /// The cache calls this periodically.
  ///
  /// @param present the route decision of the open connection
  /// @return empty if no attempt is due; the stage fails if no better route works
  default Optional<CompletionStage<RoutedConnection>> better(
      RouteDecision present, ConnectRequest request) {
    return Optional.empty();
  }
}
