package org.vexor.masque.http;

/// The server side of a request stream. Confined to the stream's event loop.
public interface ServerStream extends RequestStream {
  /// Sends the response. Call it once.
  ///
  /// @param last true to close the sending direction; false to keep the stream open
  void respond(ResponseHead head, boolean last);

  /// Sends a 1xx response, if this stream supports them.
  default void interim(ResponseHead head) {}
}
