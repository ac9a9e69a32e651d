package org.vexor.masque.link;

import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/// A connection attempt to a proxy failed. The message is a one-line reason.
public final class DialException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final Stage stage;

  /// The step that failed.
  public enum Stage {
    /// Name resolution.
    NAME,
    /// Opening a socket, or the TCP connection.
    CONNECTION,
    /// The QUIC or TLS handshake, including verification of the proxy's identity.
    HANDSHAKE,
    /// Waiting for the proxy's SETTINGS, which did not arrive or lack a required feature.
    SETTINGS
  }

  DialException(Stage stage, String message) {
    super(message);
    this.stage = stage;
  }

  /// The step that failed.
  public Stage stage() {
    return stage;
  }

  private static Throwable cause(Throwable failure) {
    Throwable cause = failure;
    while (cause.getCause() != null
        && (cause instanceof CompletionException || cause instanceof ExecutionException)) {
      cause = cause.getCause();
    }
    return cause;
  }

  /// Returns the step that failed if `failure` is or wraps a [DialException], otherwise empty.
  public static Optional<Stage> stage(Throwable failure) {
    return cause(failure) instanceof DialException dial
        ? Optional.of(dial.stage)
        : Optional.empty();
  }

  /// A one-line reason for any failure, unwrapping completion exceptions.
  public static String reason(Throwable failure) {
    Throwable cause = cause(failure);
    String message = cause.getMessage();
    return cause instanceof DialException && message != null
        ? message
        : cause.getClass().getSimpleName() + (message == null ? "" : ": " + message);
  }
}
