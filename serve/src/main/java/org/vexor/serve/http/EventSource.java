package org.vexor.serve.http;

/// A source of server-sent events.
public interface EventSource {
  /// Called when a client connects.
  ///
  /// @param call the client's request
  /// @param client the client; each text sent to it must be a complete event, including the
  ///   terminating empty line
  void onConnect(HttpCall call, SocketClient client);

  /// Called once, when the client has disconnected.
  void onDisconnect(SocketClient client);
}
