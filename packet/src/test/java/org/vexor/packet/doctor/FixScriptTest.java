package org.vexor.packet.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.packet.probe.HostEnvironment;

/// Tests [FixScript], which turns findings into a shell script. A finding has a topic, a severity,
/// an observation, a consequence and fixes. `Remedy.command` takes a command and its undo command.
final class FixScriptTest {
  @TempDir private Path directory;

  private static String script(Finding... findings) {
    return FixScript.of(new Diagnosis(HostEnvironment.here(), List.of(findings), List.of()));
  }

  private int run(String... command) throws IOException, InterruptedException {
    return new ProcessBuilder(command)
        .directory(directory.toFile())
        .redirectErrorStream(true)
        .redirectOutput(directory.resolve("output").toFile())
        .start()
        .waitFor();
  }

  @Test
  void externalTextCannotInjectCommands() throws Exception {
    // A successful injection would create the file "caught".
    String script =
        script(
            Finding.on(
                "eth0\ntouch caught", "link", State.PROBLEM, "down\rtouch caught", "a\n\nb"));
    Files.writeString(directory.resolve("fix.sh"), script);
    assertEquals(0, run("sh", "-n", "fix.sh"));
    run("sh", "fix.sh");
    assertFalse(Files.exists(directory.resolve("caught")));
    assertTrue(
        script.lines().filter(line -> line.contains("caught")).allMatch(FixScriptTest::isComment));
  }

  @Test
  void commentsOutEveryLineOfDisruptiveAndUndoCommands() {
    Remedy remedy = Remedy.command("ls 'a\nb'", "ls 'c  d\ne'").disruptive("note");
    String script = script(Finding.of("link", State.WARN, "observation", "consequence", remedy));
    assertTrue(
        script.contains("\n#   undo: ls 'c  d\n# e'\n# { ls 'a\n# b'; } || failed=1\n"), script);
  }

  private static boolean isComment(String line) {
    return line.startsWith("#");
  }

  @Test
  void includesFirstRootFixOfEachWarningOrProblemAndCommentsOutDisruptiveOnes() {
    String script =
        script(
            Finding.of(
                "fine", State.OK, "observation", "consequence", Remedy.command("not this", "undo")),
            Finding.of(
                "memory",
                State.WARN,
                "observation",
                "consequence",
                Remedy.inShell("ulimit -l 1"),
                Remedy.command("sysctl -w a=1", "sysctl -w a=0").withNote("until the next boot"),
                Remedy.command("second way", "undo")),
            Finding.of(
                "mtu",
                State.PROBLEM,
                "observation",
                "consequence",
                Remedy.command("ip link x", "ip link y").disruptive("others must agree")),
            Finding.of(
                "seccomp",
                State.PROBLEM,
                "observation",
                "consequence",
                Remedy.advice("allow bpf")));
    List<String> commands = script.lines().filter(line -> line.startsWith("{")).toList();
    assertEquals(List.of("{ sysctl -w a=1; } || failed=1"), commands);
    assertTrue(script.contains("\n#   undo: sysctl -w a=0\n"), script);
    assertTrue(script.contains("\n# { ip link x; } || failed=1\n"), script);
    assertTrue(script.contains("\n#   fix by hand: allow bpf\n"), script);
    assertFalse(script.contains("not this") || script.contains("second way"), script);
  }

  @Test
  void continuesAfterAFailedCommandAndExitsWithStatus1() throws Exception {
    String script =
        script(
            Finding.of(
                "one", State.WARN, "observation", "consequence", Remedy.command("false", "undo")),
            Finding.of(
                "two",
                State.WARN,
                "observation",
                "consequence",
                Remedy.command("touch reached", "undo")));
    // Disable the script's root check.
    Files.writeString(directory.resolve("fix.sh"), script.replace("-ne 0 ]", "-lt 0 ]"));
    assertEquals(1, run("sh", "fix.sh"));
    assertTrue(Files.exists(directory.resolve("reached")));
  }
}
