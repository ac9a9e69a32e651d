package org.vexor.testkit;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;

/// A child process that runs one of the test programs built on Agave's crates (`peers/agave`). The
/// programs print JSON lines.
public final class AgavePeer implements AutoCloseable {
  private static final long TIMEOUT_SECONDS = 30;

  private final Process process;
  private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();

  private AgavePeer(Process process) {
    this.process = process;
    Thread.ofVirtual().start(this::read);
  }

  /// Starts a program, or skips the calling test if it has not been built.
  public static AgavePeer start(String program, String... arguments) throws IOException {
    Path file = Path.of(System.getProperty("vexor.peers", "/nowhere"), program);
    Assumptions.assumeTrue(
        Files.isExecutable(file),
        () ->
            program + " is not in the folder that -Dvexor.peers=DIR names; built from peers/agave");
    var command = new ArrayList<String>();
    command.add(file.toString());
    command.addAll(List.of(arguments));
    return new AgavePeer(
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start());
  }

  private void read() {
    try (var reader =
        new BufferedReader(
            new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
      reader.lines().forEach(lines::add);
    } catch (IOException | UncheckedIOException e) {
      // Expected when the test closes the peer.
      lines.add("unreadable: " + e);
    }
  }

  /// Waits for the next line that contains `text`.
  public String await(String text) throws InterruptedException {
    long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
    while (true) {
      String line = lines.poll(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS);
      if (line == null) {
        throw new AssertionError("the peer did not print " + text);
      }
      if (line.contains(text)) {
        return line;
      }
    }
  }

  /// Returns the value of a field of a JSON line, as text.
  public static String field(String line, String name) {
    int start = line.indexOf("\"" + name + "\":") + name.length() + 3;
    String rest = line.substring(start).replaceFirst("[,}].*", "");
    return rest.replace("\"", "").strip();
  }

  /// Kills the process, so that it cannot close its connections, and waits for it to exit.
  public void kill() throws InterruptedException {
    process.toHandle().destroyForcibly();
    process.waitFor();
  }

  @Override
  public void close() {
    process.toHandle().destroy(); // Process.destroy() would close the pipe during a read.
  }
}
