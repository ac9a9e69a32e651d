package org.vexor.serve.http;

/// Somebody at the other end of a WebSocket, or who reads events. Any thread; never blocks.
public interface SocketClient {
  /// Sends a message. Who has too many waiting is cut off.
  void send(String text);

  /// Ends the connection.
  void close();
}
