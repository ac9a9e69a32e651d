package org.vexor.serve.http;

/// Hears the WebSockets of one path.
public interface SocketListener {
  /// The longest message that is taken; who sends a longer one is cut off.
  default int mostBytes() {
    return 64 << 10;
  }

  /// Somebody connected; before its first message.
  ///
  /// @param call by which it did
  void joined(HttpCall call, SocketClient client);

  /// A message, whole. One at a time of each client, on a virtual thread: it may wait.
  void received(SocketClient client, String text);

  /// The connection is over. Comes once, perhaps while a message is being worked on.
  void left(SocketClient client);
}
