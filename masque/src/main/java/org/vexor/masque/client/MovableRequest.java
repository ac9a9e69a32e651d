package org.vexor.masque.client;

import org.vexor.masque.http.ResponseHandler;

/// The response handler of a request that can be sent again on another connection when its current
/// connection becomes unresponsive or is replaced. Implementations must be thread-safe.
public interface MovableRequest extends ResponseHandler {
  /// Returns whether the request's stream is still open.
  boolean isOpen();

  /// Abandons the stream, so that the request is sent again on a new connection. Called repeatedly
  /// while the stream is open.
  ///
  /// @param reason a human-readable reason
  void move(String reason);
}
