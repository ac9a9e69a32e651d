package org.vexor.testkit.net;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Runs network administration commands (`ip`, `ethtool`, `sysctl`).
final class Shell {
  /// Long enough for `ip` on a busy machine.
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private Shell() {}

  /// Runs a command that must succeed, and returns its output.
  static String run(String... command) {
    Result result = attempt(command);
    if (result.status != 0) {
      throw new IllegalStateException(
          List.of(command) + " exited with status " + result.status + ": " + result.output.strip());
    }
    return result.output;
  }

  /// Runs a command that may fail.
  static Result attempt(String... command) {
    return attempt(TIMEOUT, command);
  }

  /// @throws IllegalStateException if the command was killed because it exceeded `timeout`
  static Result attempt(Duration timeout, String... command) {
    try {
      // A file, because reading a pipe would block past the timeout.
      Path output = Files.createTempFile("vexor-shell", ".out");
      try {
        return execute(timeout, output, command);
      } finally {
        Files.delete(output);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot run " + List.of(command), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while running " + List.of(command), e);
    }
  }

  private static Result execute(Duration timeout, Path output, String... command)
      throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      process.getOutputStream().close();
      boolean hasExited = process.waitFor(timeout);
      String text = new String(Files.readAllBytes(output), StandardCharsets.UTF_8);
      if (!hasExited) {
        throw new IllegalStateException(
            List.of(command) + " timed out after " + timeout.toMillis() + " ms; output: " + text);
      }
      return new Result(process.exitValue(), text);
    } finally {
      process.destroyForcibly();
    }
  }

  record Result(int status, String output) {}
}
