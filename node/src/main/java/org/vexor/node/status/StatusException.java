package org.vexor.node.status;

/// Thrown if the status socket cannot be opened or queried. The message is meant for the user, and
/// suggests a fix where one is known.
public final class StatusException extends Exception {
  private static final long serialVersionUID = 1L;

  public StatusException(String message) {
    super(message);
  }

  public StatusException(String message, Throwable cause) {
    super(message, cause);
  }
}
