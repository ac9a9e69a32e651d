package org.vexor.node.cli.errors;

import java.io.IOException;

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

  /// Parses a user's value, or reads a user's file.
  @FunctionalInterface
  public interface Parser<T> {
    T parse() throws IOException, UserException;
  }

  /// Runs `parser`, and reports its `IOException` or `IllegalArgumentException` as `SUBJECT:
  /// REASON`.
  ///
  /// @param subject the option or key; empty if the reason names it
  public static <T> T parse(String subject, Parser<T> parser) throws UserException {
    try {
      return parser.parse();
    } catch (IOException | IllegalArgumentException e) {
      throw new UserException((subject.isEmpty() ? "" : subject + ": ") + e.getMessage(), e);
    }
  }
}
