package org.vexor.masque.front;

import org.vexor.masque.client.TunnelState;
import org.vexor.masque.uri.UdpTarget;

/// Observes the tunnels of a local listener. Called on the client's event loops; must not block.
@FunctionalInterface
public interface FrontListener {
  /// Ignores all events.
  FrontListener NONE = (_, _) -> {};

  /// Called when a tunnel to `target` changes its state.
  void state(UdpTarget target, TunnelState state);

  /// Called for each local datagram that is dropped because it exceeds the tunnel's maximum size.
  ///
  /// @param largestBytes the current maximum
  default void tooLarge(UdpTarget target, int bytes, int largestBytes) {}
}
