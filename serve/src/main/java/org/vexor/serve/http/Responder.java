package org.vexor.serve.http;

import java.io.IOException;

/// Answers the requests of one path, each on a virtual thread of its own: it may wait.
@FunctionalInterface
public interface Responder {
  /// Does it.
  ///
  /// @throws IOException when it cannot; the caller gets status 500, the log the reason
  HttpAnswer answer(HttpCall call) throws IOException;
}
