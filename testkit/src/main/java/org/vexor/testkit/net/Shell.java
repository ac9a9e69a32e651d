package org.vexor.testkit.net;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Runs network administration commands (`ip`, `ethtool`, `sysctl`).
final class Shell {
  /// Long enough for `ip` on a busy machine.
  private static final long TIMEOUT_SECONDS = 30;

  private Shell() {}

  /// Runs a command that must succeed, and returns its output.
  static String run(String... command) {
    Result result = attempt(command);
    if (result.status != 0) {
      throw new IllegalStateException(
          List.of(command) + " ended with " + result.status + ": " + result.output.strip());
    }
    return result.output;
  }

  /// Runs a command that may fail.
  static Result attempt(String... command) {
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      process.getOutputStream().close();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        process.destroyForcibly();
        throw new IllegalStateException(
            List.of(command) + " took over " + TIMEOUT_SECONDS + " s; it said: " + output);
      }
      return new Result(process.exitValue(), output);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot run " + List.of(command), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while running " + List.of(command), e);
    }
  }

  record Result(int status, String output) {}
}
