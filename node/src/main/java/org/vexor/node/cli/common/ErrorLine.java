package org.vexor.node.cli.common;

import java.io.PrintWriter;
import org.jspecify.annotations.Nullable;
import org.vexor.node.settings.Secrets;

/// Prints the error of a command, which may quote the user's input.
public final class ErrorLine {
  private ErrorLine() {}

  /// Prints `message` after the program's name, with its [Secrets] redacted.
  public static void print(PrintWriter err, @Nullable String message) {
    err.println("vexor: " + Secrets.redact(String.valueOf(message)));
    err.flush();
  }
}
