package org.vexor.masque.client;

import org.vexor.masque.http.ResponseHandler;

/// A request that can be repeated on another connection when its own goes silent. Thread-safe.
public interface MovableRequest extends ResponseHandler {
  /// Whether its stream is still open.
  boolean isOpen();

  /// Abandons the stream, so that the request is sent again on a new connection.
  ///
  /// @param why a human-readable reason
  void move(String why);
}
