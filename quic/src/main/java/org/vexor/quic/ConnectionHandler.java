package org.vexor.quic;

import java.nio.ByteBuffer;
import org.apiguardian.api.API;

/// Receives the events of one connection. Methods are called on its event loop and must not block.
@API(status = API.Status.STABLE)
public interface ConnectionHandler {
  /// Called when the handshake is complete and the peer is authenticated.
  default void opened(QuicConnection connection) {}

  /// Called on a client that can send 0-RTT data, before [#opened]. The handler may open streams
  /// now, but an attacker can replay their data to the server.
  default void earlyDataReady(QuicConnection connection) {}

  /// Called when the peer opens a stream. Returns the receiver for that stream's data.
  StreamReceiver streamOpened(QuicStream stream);

  /// Called for each received datagram. `payload` is valid only during the call.
  default void datagram(QuicConnection connection, ByteBuffer payload) {}

  /// Called when the peer raises its stream limit.
  default void streamCreditChanged(QuicConnection connection) {}

  /// Called when the maximum datagram size or the peer's address changes.
  default void pathChanged(QuicConnection connection) {}

  /// Called last, when the connection has closed or failed to open.
  default void closed(QuicConnection connection, CloseReason reason) {}
}
