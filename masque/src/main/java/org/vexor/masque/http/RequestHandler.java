package org.vexor.masque.http;

/// Handles incoming requests, on each stream's event loop.
@FunctionalInterface
public interface RequestHandler {
  /// Called with a new request, which must be answered with [ServerStream#respond], now or later.
  ///
  /// @return the listener for the stream
  StreamListener request(ServerStream stream, RequestHead head);
}
