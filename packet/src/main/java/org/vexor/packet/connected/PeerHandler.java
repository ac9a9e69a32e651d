package org.vexor.packet.connected;

import java.nio.ByteBuffer;

/// Receives the datagrams and errors of a connected socket. It is called on the engine's thread,
/// while [ConnectedSockets] receives or flushes, and may send on or close any socket.
public interface PeerHandler {
  /// Handles a datagram.
  ///
  /// @param payload a reused buffer, valid until this method returns. The
  ///   [ConnectedSockets#HEADROOM] bytes before its position may be overwritten
  void received(ConnectedSocket socket, ByteBuffer payload);

  /// Called at the end of a socket's turn in [ConnectedSockets#receive], if at least one datagram
  /// was passed to [#received] and the socket is still open.
  default void batchEnd(ConnectedSocket socket) {}

  /// Called when receiving fails, or when sending fails with ECONNREFUSED (closed port),
  /// EHOSTUNREACH or ENETUNREACH (no route). Such an error usually means that an earlier datagram
  /// was not delivered. Other send errors are only counted as drops.
  ///
  /// @param errno a constant of [org.vexor.linux.Errno]
  void failed(ConnectedSocket socket, int errno);
}
