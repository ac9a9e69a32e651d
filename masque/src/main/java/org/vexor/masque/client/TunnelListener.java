package org.vexor.masque.client;

import io.netty.buffer.ByteBuf;

/// Receives a tunnel's payloads and state changes. Called on the event loop of its current
/// connection, or for states also on the control loop; must not block.
public interface TunnelListener {
  /// Called with a UDP payload. It may be empty, and is valid only during the call.
  void payload(UdpTunnel tunnel, ByteBuf payload);

  /// Called after a batch of payloads; the time to flush.
  default void payloadsRead(UdpTunnel tunnel) {}

  /// Called when the tunnel's state changes.
  default void state(UdpTunnel tunnel, TunnelState state) {}

  /// [UdpTunnel#maxPayloadBytes] has changed.
  default void maxPayloadChanged(UdpTunnel tunnel) {}

  /// An outbound payload was dropped because of its size.
  ///
  /// @param largestBytes the current maximum
  default void tooLarge(UdpTunnel tunnel, int bytes, int largestBytes) {}
}
