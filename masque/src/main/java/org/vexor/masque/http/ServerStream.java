package org.vexor.masque.http;

/// The server side of a request stream. Confined to the stream's event loop.
public interface ServerStream extends RequestStream {
  /// Sends the head of the final response. Call it once.
  ///
  /// @param last true to close the sending direction; false to keep the stream open for a body or a
  ///   tunnel
  void respond(ResponseHead head, boolean last);

  /// Sends an interim (1xx) response. Does nothing if this stream does not support interim
  /// responses.
  default void interim(ResponseHead head) {}
}
