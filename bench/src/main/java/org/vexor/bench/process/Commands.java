package org.vexor.bench.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Runs system commands.
public final class Commands {
  private Commands() {}

  /// Runs a command to its end, for at most a minute.
  ///
  /// @throws IOException with the command's output if it fails
  public static void run(String... command) throws IOException {
    var builder = new ProcessBuilder("timeout", "60").redirectErrorStream(true);
    builder.command().addAll(List.of(command));
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.onExit().join().exitValue() != 0) {
      throw new IOException(String.join(" ", command) + " failed: " + output.strip());
    }
  }
}
