package org.vexor.masque.local;

import org.vexor.masque.client.TunnelState;
import org.vexor.masque.client.UdpTunnel;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.uri.UdpTarget;

/// Observes the tunnels of a local listener, such as [SocksServer]. Methods are called on event
/// loops, and must not block.
@FunctionalInterface
public interface TunnelObserver {
  /// Ignores all events.
  TunnelObserver NONE = (_, _) -> {};

  /// Called when a tunnel to `target` changes its state.
  void state(UdpTarget target, TunnelState state);

  /// Called when a UDP tunnel to `target` changes its state.
  default void udpState(UdpTarget target, UdpTunnel tunnel, TunnelState state) {
    state(target, state);
  }

  /// Called when the proxy has responded to the request of a TCP tunnel.
  ///
  /// @param target `HOST:PORT`
  default void tcpResponse(String target, ResponseHead response) {}

  /// Called when bytes have arrived through a TCP tunnel.
  default void tcpData() {}

  /// Called for each datagram from a local application that is dropped because it exceeds the
  /// tunnel's maximum payload size.
  ///
  /// @param bytes the datagram's payload size
  /// @param largestBytes the current maximum payload size
  default void tooLarge(UdpTarget target, int bytes, int largestBytes) {}
}
