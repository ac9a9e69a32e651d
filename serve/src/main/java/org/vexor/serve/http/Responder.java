package org.vexor.serve.http;

import io.netty.channel.EventLoop;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Handles the HTTP requests for one path and method.
@FunctionalInterface
public interface Responder {
  /// Returns the response. It runs on its own virtual thread, and may block.
  ///
  /// @throws IOException on a failure, which is logged; the client gets status 500
  ServerResponse respond(HttpCall call) throws IOException;

  /// Starts a response on the server's event loop if that needs no blocking. Otherwise it returns
  /// empty, and [#respond] is called.
  default Optional<CompletableFuture<ServerResponse>> respondOnLoop(HttpCall call, EventLoop loop) {
    return Optional.empty();
  }
}
