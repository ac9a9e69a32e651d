package org.vexor.node.cli.errors;

/// A usage or configuration error, which makes the process exit with status 2. The message is shown
/// to the user as one line. It should say what failed, on which value, and how to fix it.
public final class UserException extends Exception {
  private static final long serialVersionUID = 1;

  public UserException(String message) {
    super(message);
  }

  public UserException(String message, Throwable cause) {
    super(message, cause);
  }
}
