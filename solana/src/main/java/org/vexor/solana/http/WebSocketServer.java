package org.vexor.solana.http;

import java.io.IOException;
import java.net.URI;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// A server that a [ReconnectingWebSocket] can connect to.
///
/// @param url a `ws` or `wss` URL, which may contain secrets
/// @param name identifies the server in messages, without secrets
/// @param authorization the `Authorization` header
/// @param redactor removes the secrets from a text that may quote the request
/// @param precondition checked before each connection attempt
public record WebSocketServer(
    URI url,
    String name,
    Optional<String> authorization,
    UnaryOperator<String> redactor,
    Precondition precondition) {
  /// A check that may block.
  @FunctionalInterface
  public interface Precondition {
    /// Throws if the server must not be used.
    void check() throws IOException;
  }

  @Override
  public String toString() {
    return name;
  }
}
