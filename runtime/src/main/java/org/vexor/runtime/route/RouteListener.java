package org.vexor.runtime.route;

import org.vexor.quic.path.RouteDecision;

/// Receives routing decisions. Called from any thread; must not block.
public interface RouteListener {
  /// Ignores all decisions.
  RouteListener NONE =
      new RouteListener() {
        @Override
        public void decided(RouteDecision decision) {
          // Ignored.
        }

        @Override
        public void turned(String role, String route, String reason) {
          // Ignored.
        }
      };

  /// Called when a route was chosen for a connection, or none was found.
  void decided(RouteDecision decision);

  /// Called when the route of a role's datagrams changes.
  ///
  /// @param role its name in logs, such as `gossip`
  /// @param route `direct`, or the tunnel's name
  void turned(String role, String route, String reason);
}
