package org.vexor.gateway.host;

import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;

/// The outcome of a system command such as `nft` or `resolvectl`.
///
/// @param output standard output and standard error, or why the command did not run
public record CommandResult(boolean succeeded, String output) {
  private static final String NOT_PERMITTED = "Operation not permitted";

  /// Runs a command, and kills it after a timeout.
  public static CommandResult run(String input, List<String> command) {
    return run(input, command, ProcessIo.DEFAULT_TIMEOUT);
  }

  static CommandResult run(String input, List<String> command, Duration timeout) {
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      return ProcessIo.await(process, timeout, () -> communicate(process, input));
    } catch (IOException e) {
      return new CommandResult(false, String.valueOf(e.getMessage()));
    } catch (TimeoutException e) {
      return new CommandResult(false, command.getFirst() + " " + e.getMessage());
    }
  }

  private static CommandResult communicate(Process process, String input) throws IOException {
    boolean written = true;
    try (Writer writer = process.outputWriter()) {
      writer.write(input);
    } catch (IOException _) {
      written = false; // The command exited early, and its output gives the reason.
    }
    try (InputStream stream = process.getInputStream()) {
      String output = new String(stream.readAllBytes(), StandardCharsets.UTF_8);
      return new CommandResult(process.onExit().join().exitValue() == 0 && written, output);
    }
  }

  /// Whether nft failed because the table does not exist. Its errors are not localized.
  public boolean isTableMissing() {
    return !succeeded && reason().matches(".*Error: .*No such file or directory.*");
  }

  /// Whether nft rejected a rule because it or the kernel lacks a feature.
  boolean isUnsupported() {
    return !succeeded
        && reason()
            .matches(
                ".*Error: .*(No such file or directory|[Nn]ot supported|Invalid argument|syntax error).*");
  }

  boolean isNotPermitted() {
    return !succeeded && reason().contains(NOT_PERMITTED);
  }

  /// The first error in the output, which warnings can precede, or else its first line.
  public String reason() {
    return output
        .lines()
        .filter(line -> line.contains("Error:") || line.contains(NOT_PERMITTED))
        .findFirst()
        .or(() -> output.lines().findFirst())
        .orElse("failed without a message");
  }
}
