package org.vexor.serve.http;

/// Tells readers of server-sent events.
public interface EventSource {
  /// Somebody reads from now on.
  ///
  /// @param call by which it asked
  /// @param reader takes whole events: their lines and the empty one that ends them
  void joined(HttpCall call, SocketClient reader);

  /// The reader is gone. Comes once.
  void left(SocketClient reader);
}
