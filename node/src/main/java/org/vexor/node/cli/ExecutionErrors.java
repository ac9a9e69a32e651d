package org.vexor.node.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.vexor.base.host.FileDescriptors;
import org.vexor.base.text.Printable;
import org.vexor.linux.LibcMessages;
import org.vexor.node.cli.errors.ErrorLine;
import org.vexor.node.cli.options.LogOptions;
import org.vexor.node.cli.startup.AddressWait;
import org.vexor.node.settings.Settings;
import org.vexor.runtime.io.FileFailure;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.supervisor.NodeFailure;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.ParseResult;

/// Reports a failed command in one line on standard error, and chooses the exit status: 2 for a
/// usage or configuration error, and 1 for any other failure. For an unexpected exception, or a
/// [NodeFailure] that has a cause, the stack trace is saved to a temporary file whose path is
/// included in that line.
final class ExecutionErrors implements IExecutionExceptionHandler {
  @Override
  public int handleExecutionException(
      Exception error, CommandLine command, ParseResult parseResult) {
    PrintWriter err = command.getErr();
    // Exit with 1, so that a service is restarted: its clients may have held the descriptors.
    if (LibcMessages.isCausedByFileLimit(error)) {
      ErrorLine.print(err, describeExhaustion(error));
      return CommandLine.ExitCode.SOFTWARE;
    }
    if (error instanceof NodeFailure failure) {
      ErrorLine.print(
          err,
          error.getMessage()
              + (error.getCause() == null ? "" : "; details " + saveStackTrace(error)));
      return failure.isRestartable() ? CommandLine.ExitCode.SOFTWARE : CommandLine.ExitCode.USAGE;
    }
    if (error instanceof ConfigException) {
      ErrorLine.print(
          err,
          Printable.line(Settings.explain(command.getCommandSpec(), FileFailure.explain(error))));
      // A service must be restarted, because the address can come back, or its name resolve.
      return LogOptions.isLongRunning(command.getCommandSpec())
              && (AddressWait.isCausedByMissingAddress(error)
                  || AddressWait.isCausedByUnresolvedName(error, command.getCommandSpec()))
          ? CommandLine.ExitCode.SOFTWARE
          : CommandLine.ExitCode.USAGE;
    }
    ErrorLine.print(
        err, "unexpected failure: " + firstLine(error) + "; details " + saveStackTrace(error));
    return CommandLine.ExitCode.SOFTWARE;
  }

  private static String describeExhaustion(Exception error) {
    String message = Printable.line(String.valueOf(error.getMessage()));
    return message.contains(FileDescriptors.REMEDY)
        ? message
        : "out of file descriptors (" + message + "); " + FileDescriptors.REMEDY;
  }

  private static String firstLine(Exception error) {
    return String.valueOf(error).lines().findFirst().orElse("");
  }

  /// Writes the stack trace to a temporary file, and returns the text that follows the word
  /// "details" in the error message: the location of the file, or why it could not be written.
  private static String saveStackTrace(Exception error) {
    try {
      Path file = Files.createTempFile("vexor-failure-", ".txt");
      try (PrintWriter out = new PrintWriter(Files.newBufferedWriter(file))) {
        error.printStackTrace(out);
      }
      return "in " + file;
    } catch (IOException writeError) {
      return "could not be written: " + writeError.getMessage();
    }
  }
}
