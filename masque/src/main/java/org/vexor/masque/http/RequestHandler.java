package org.vexor.masque.http;

/// Handles incoming requests, on each stream's event loop.
@FunctionalInterface
public interface RequestHandler {
  /// Called with a new request. The handler must send a response with [ServerStream#respond],
  /// either during this call or later.
  ///
  /// @return the listener for the stream's further events
  StreamListener request(ServerStream stream, RequestHead head);
}
