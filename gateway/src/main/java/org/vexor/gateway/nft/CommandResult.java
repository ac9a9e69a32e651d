package org.vexor.gateway.nft;

import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// The outcome of a system command such as `nft` or `resolvectl`.
///
/// @param output standard output and standard error, or why the command did not run
public record CommandResult(boolean succeeded, String output) {
  private static final long TIMEOUT_SECONDS = 20;

  /// Runs a command, and kills it after a timeout.
  public static CommandResult run(String input, List<String> command) {
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      var _ =
          process
              .onExit()
              .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
              .exceptionally(_ -> process.destroyForcibly());
      try (Writer writer = process.outputWriter()) {
        writer.write(input);
      }
      try (InputStream stream = process.getInputStream()) {
        String output = new String(stream.readAllBytes(), StandardCharsets.UTF_8);
        return new CommandResult(process.onExit().join().exitValue() == 0, output);
      }
    } catch (IOException e) {
      return new CommandResult(false, String.valueOf(e.getMessage()));
    }
  }

  /// Runs nftables commands as one transaction.
  public static CommandResult nft(String commands) {
    return run(commands + "\n", List.of("nft", "-f", "-"));
  }

  /// The first line of the output, for an error message.
  public String reason() {
    return output.lines().findFirst().orElse("failed without a message");
  }
}
