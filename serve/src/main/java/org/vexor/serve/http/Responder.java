package org.vexor.serve.http;

import java.io.IOException;
import java.util.Optional;

/// Handles the HTTP requests for one path and method.
@FunctionalInterface
public interface Responder {
  /// Returns the response. It runs on its own virtual thread, and may block.
  ///
  /// @throws IOException on a failure, which is logged; the client gets status 500
  ServerResponse respond(HttpCall call) throws IOException;

  /// Returns a response with a complete body if that needs no wait; otherwise [#respond] is called.
  /// It runs on the server's event loop.
  default Optional<ServerResponse> respondAtOnce(HttpCall call) {
    return Optional.empty();
  }
}
