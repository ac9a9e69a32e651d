package org.vexor.serve.http;

/// The server's handle for sending to one client of a WebSocket or of a server-sent event stream.
/// Thread-safe and non-blocking.
public interface SocketClient {
  /// Queues a message. A client that exceeds its buffer limit is disconnected.
  void send(String text);

  /// Closes the connection.
  void close();
}
