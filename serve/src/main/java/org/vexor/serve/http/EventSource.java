package org.vexor.serve.http;

/// A source of server-sent events.
public interface EventSource {
  /// Called when a client connects.
  ///
  /// @param call its request
  /// @param reader takes complete events, including their terminating empty line
  void joined(HttpCall call, SocketClient reader);

  /// Called once, when the client has disconnected.
  void left(SocketClient reader);
}
