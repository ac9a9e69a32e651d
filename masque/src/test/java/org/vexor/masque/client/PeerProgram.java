package org.vexor.masque.client;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;

/// A child process that runs one of the Go test programs built from `peers/masque-go`.
final class PeerProgram implements AutoCloseable {
  private final Process process;

  private PeerProgram(Process process) {
    this.process = process;
  }

  /// Starts the program, or skips the test if it is not in the directory given by `-Dvexor.peers`.
  static PeerProgram start(String program, String... arguments) throws IOException {
    Path file = Path.of(System.getProperty("vexor.peers", "/nowhere"), program);
    Assumptions.assumeTrue(
        Files.isExecutable(file),
        () ->
            program
                + " is not in the folder that -Dvexor.peers=DIR names; built from peers/masque-go");
    var command = new ArrayList<String>();
    command.add(file.toString());
    command.addAll(List.of(arguments));
    return new PeerProgram(
        new ProcessBuilder(command)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start());
  }

  /// Sends SIGKILL and waits for the exit.
  void kill() throws InterruptedException {
    process.destroyForcibly();
    process.waitFor(10, TimeUnit.SECONDS);
  }

  @Override
  public void close() {
    process.destroy();
  }
}
