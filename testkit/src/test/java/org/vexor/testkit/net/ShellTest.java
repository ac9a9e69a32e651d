package org.vexor.testkit.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class ShellTest {
  @Test
  void returnsTheExitStatusAndBothOutputStreams() {
    assertEquals(
        new Shell.Result(3, "out\nerr\n"),
        Shell.attempt("sh", "-c", "echo out; echo err >&2; exit 3"));
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void killsACommandThatExceedsTheTimeout() throws Exception {
    var failure =
        assertThrows(
            IllegalStateException.class,
            () -> Shell.attempt(Duration.ofMillis(100), "sleep", "600"));
    assertTrue(failure.toString().contains("timed out after 100 ms"), failure.toString());
    List<ProcessHandle> remaining =
        ProcessHandle.current()
            .children()
            .filter(child -> child.info().commandLine().orElse("").endsWith("sleep 600"))
            .toList();
    for (ProcessHandle child : remaining) {
      child.onExit().get(30, TimeUnit.SECONDS);
    }
  }
}
