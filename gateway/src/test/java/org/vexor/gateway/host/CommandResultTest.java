package org.vexor.gateway.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.vexor.testkit.Await;

/// Tests [CommandResult] and its timeout with real child processes.
final class CommandResultTest {
  /// More than a pipe holds.
  private static final String LARGE_INPUT = "x".repeat(4 << 20);

  @Test
  void reportsTheErrorOfACommandThatDoesNotReadItsInput() {
    assertEquals(
        new CommandResult(false, "denied\n"),
        CommandResult.run(LARGE_INPUT, List.of("sh", "-c", "echo denied >&2; exit 1")));
  }

  @Test
  void warningsDoNotHideAnError() {
    String error = "/dev/stdin:1:17-17: Error: No such file or directory";
    var result =
        new CommandResult(false, "iproute database corrupted\n" + error + "\nlist table inet x\n");
    assertEquals(error, result.reason());
    assertTrue(result.isTableMissing());
  }

  @Test
  void aMissingProgramIsNotAMissingTableOrFeature() {
    CommandResult result = CommandResult.run("", List.of("/nonexistent/nft"));
    assertFalse(result.succeeded() || result.isTableMissing() || result.isUnsupported());
  }

  @Test
  void unreadInputIsAFailure() {
    assertFalse(CommandResult.run(LARGE_INPUT, List.of("true")).succeeded());
  }

  @Test
  void reportsATimeout() {
    assertEquals(
        new CommandResult(false, "sleep timed out after 1 s"),
        CommandResult.run(LARGE_INPUT, List.of("sleep", "60"), Duration.ofSeconds(1)));
  }

  @Test
  void aTimeoutKillsTheChildOfAWrapperScript() throws Exception {
    Process wrapper = new ProcessBuilder("sh", "-c", "sleep 120 & echo $!; wait").start();
    ProcessHandle child =
        ProcessHandle.of(Long.parseLong(wrapper.inputReader().readLine())).orElseThrow();
    assertThrows(
        TimeoutException.class,
        () -> ProcessIo.await(wrapper, Duration.ZERO, wrapper.inputReader()::readLine));
    // An orphan that init has not reaped counts as alive, but has no command.
    Await.until(
        () -> "both processes to exit",
        () -> !wrapper.isAlive() && child.info().command().isEmpty());
  }

  @Test
  void runsOnAnInterruptedThread() {
    Thread.currentThread().interrupt();
    CommandResult result = CommandResult.run("text", List.of("cat"));
    assertTrue(Thread.interrupted());
    assertEquals(new CommandResult(true, "text"), result);
  }
}
