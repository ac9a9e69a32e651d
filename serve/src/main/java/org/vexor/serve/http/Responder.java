package org.vexor.serve.http;

import java.io.IOException;

/// Handles the requests of one path. Each runs on its own virtual thread, and may block.
@FunctionalInterface
public interface Responder {
  /// Returns the response.
  ///
  /// @throws IOException on a failure, which is logged; the client gets status 500
  HttpAnswer answer(HttpCall call) throws IOException;
}
