package org.vexor.node.status;

/// The status socket cannot be opened or queried. The message includes the fix.
public final class StatusException extends Exception {
  private static final long serialVersionUID = 1L;

  public StatusException(String message) {
    super(message);
  }

  public StatusException(String message, Throwable cause) {
    super(message, cause);
  }
}
