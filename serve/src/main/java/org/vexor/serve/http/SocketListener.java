package org.vexor.serve.http;

/// Handles the WebSocket connections on one URL path.
public interface SocketListener {
  /// The maximum message size in bytes; a client that exceeds it is disconnected.
  default int maxMessageBytes() {
    return 64 << 10;
  }

  /// Called when a client has connected, before its first message.
  ///
  /// @param call the client's upgrade request
  void onConnect(HttpCall call, SocketClient client);

  /// Called for each complete text message, one at a time per client, on a virtual thread. May
  /// block.
  void onMessage(SocketClient client, String text);

  /// Called once, when the connection has closed. A call of [#onMessage] may still be running.
  void onDisconnect(SocketClient client);
}
