package org.vexor.node.cli.errors;

import java.io.PrintWriter;
import org.jspecify.annotations.Nullable;
import org.vexor.node.log.ProcessLog;
import org.vexor.node.settings.Secrets;

/// Prints the error of a command, which may quote the user's input.
public final class ErrorLine {
  private static final String KEY_FIX =
      "; keys are read only from files ('vexor keygen FILE --from -' saves a Solana keypair)";

  private ErrorLine() {}

  /// Prints `message` after the program's name, with its [Secrets] redacted.
  public static void print(PrintWriter err, @Nullable String message) {
    String text = Secrets.redact(String.valueOf(message));
    ProcessLog.printError(err, text + (text.contains(Secrets.KEY_MARKER) ? KEY_FIX : ""));
  }
}
