package org.vexor.node.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.vexor.linux.LibcMessages;
import org.vexor.node.cli.errors.ErrorLine;
import picocli.CommandLine;
import picocli.CommandLine.ExitCode;

/// The standard output of the commands. Unlike `System.out`, it reports a failed write, and accepts
/// nothing after it, so that the output has no hole. A closed pipe is not an error, but shows in
/// the writer's `checkError`.
public final class StandardOutput extends OutputStream {
  /// The exit status of these commands says whether a payment has landed. A script that took a
  /// failed write for a failed payment would pay twice.
  private static final Set<String> PAYING_COMMANDS = Set.of("send", "transfer");

  private final OutputStream out = new FileOutputStream(FileDescriptor.out);
  private final CommandLine commandLine;
  private volatile @Nullable IOException failure;

  private StandardOutput(CommandLine commandLine) {
    this.commandLine = commandLine;
  }

  /// Runs a command, and returns its exit status. That is not 0 if its output could not be written.
  public static int execute(CommandLine commandLine, String... arguments) {
    var output = new StandardOutput(commandLine);
    var writer = new PrintWriter(output, true, UTF_8);
    int status = commandLine.setOut(writer).execute(arguments);
    writer.flush();
    return status == ExitCode.OK && output.hasFailed() && !PAYING_COMMANDS.contains(arguments[0])
        ? ExitCode.SOFTWARE
        : status;
  }

  private boolean hasFailed() {
    return failure != null && !LibcMessages.isCausedBy(failure, "Broken pipe");
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value});
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    if (failure != null) {
      throw failure;
    }
    try {
      out.write(bytes, offset, length);
    } catch (IOException e) {
      failure = e;
      if (hasFailed()) {
        ErrorLine.print(
            commandLine.getErr(),
            "cannot write to standard output: %s; the output is incomplete, so check its destination"
                .formatted(e.getMessage()));
      }
      throw e;
    }
  }
}
