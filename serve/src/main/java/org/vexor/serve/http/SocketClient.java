package org.vexor.serve.http;

/// The server's handle for sending to one client of a WebSocket or of a server-sent event stream.
/// Thread-safe and non-blocking.
public interface SocketClient {
  /// Queues a message. A client that exceeds its buffer limit is disconnected.
  void send(String text);

  /// Protects the connection from eviction by the [ConnectionLimit], until [#endCall].
  default void beginCall() {}

  default void endCall() {}

  /// Closes the connection.
  void close();

  /// Closes the connection because of a server error. A WebSocket client receives status 1011 and
  /// the reason, which must not exceed 123 bytes (RFC 6455 §5.5).
  default void closeWithError(String reason) {
    close();
  }
}
