package org.vexor.serve.http;

/// A client of a WebSocket or of an event stream. Thread-safe and non-blocking.
public interface SocketClient {
  /// Queues a message. A client that exceeds its buffer limit is disconnected.
  void send(String text);

  /// Closes the connection.
  void close();
}
