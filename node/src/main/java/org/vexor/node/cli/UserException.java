package org.vexor.node.cli;

/// A usage or configuration error, which exits with status 2. The message is one line that says
/// what failed, on which value, and how to fix it.
final class UserException extends Exception {
  private static final long serialVersionUID = 1;

  UserException(String message) {
    super(message);
  }

  UserException(String message, Throwable cause) {
    super(message, cause);
  }
}
