package org.vexor.serve.http;

import java.io.IOException;

/// Handles the HTTP requests for one path and method. Each request is handled on its own virtual
/// thread, so an implementation may block.
@FunctionalInterface
public interface Responder {
  /// Returns the response.
  ///
  /// @throws IOException on a failure, which is logged; the client gets status 500
  ServerResponse respond(HttpCall call) throws IOException;
}
