package org.vexor.quic.cache;

import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.vexor.quic.ConnectRequest;
import org.vexor.quic.path.RouteDecision;
import org.vexor.quic.path.RoutedConnection;

/// Opens the connections of a [ConnectionCache]. The usual implementation delegates to
/// [org.vexor.quic.path.PathSelector#connect].
@FunctionalInterface
public interface Connector {
  CompletionStage<RoutedConnection> connect(ConnectRequest request);

  /// Tries to open a second connection to a peer over a better route, such as the direct route
  /// instead of a tunnel. The open connection is left untouched. The cache calls this method
  /// periodically.
  ///
  /// @param current the route decision of the open connection
  /// @return empty if no attempt is due; otherwise a stage that fails if no better route works
  default Optional<CompletionStage<RoutedConnection>> better(
      RouteDecision current, ConnectRequest request) {
    return Optional.empty();
  }
}
