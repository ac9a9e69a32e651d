package org.vexor.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// A program running in its own JVM without any options, as a user would run an example.
record ChildProcess(Process process, BufferedReader out) implements AutoCloseable {
  static ChildProcess start(Class<?> program, Object... arguments) throws IOException {
    var command =
        new ArrayList<>(
            List.of(
                ProcessHandle.current().info().command().orElse("java"),
                "--add-modules=jdk.incubator.vector",
                "-cp",
                System.getProperty("java.class.path"),
                program.getName()));
    for (Object argument : arguments) {
      command.add(argument.toString());
    }
    var builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().remove("JAVA_TOOL_OPTIONS");
    builder
        .environment()
        .put("MALLOC_ARENA_MAX", "1"); // otherwise malloc arenas grow with the number of threads
    Process process = builder.start();
    return new ChildProcess(process, process.inputReader(StandardCharsets.UTF_8));
  }

  /// Reads up to the first line that contains `part`, and fails if the program ends first.
  String line(String part) throws IOException {
    var before = new ArrayList<String>();
    for (String line = out.readLine(); line != null; line = out.readLine()) {
      if (line.contains(part) && !line.startsWith("WARNING: ")) {
        return line;
      }
      before.add(line);
      IO.println(process.pid() + ": " + line); // explains a timeout in the test report
    }
    throw new AssertionError("no '" + part + "' in " + before);
  }

  /// Asserts that the program exits with 0 and prints nothing more, apart from the JVM's native
  /// access warnings and Netty's missing MAC address warning.
  void assertEndsQuietly() throws IOException, InterruptedException {
    List<String> output =
        out.lines()
            .filter(line -> !line.startsWith("WARNING: ") && !line.contains("MacAddressUtil"))
            .filter(line -> !line.isEmpty())
            .toList();
    assertEquals(List.of(), output);
    assertEquals(0, process.waitFor());
  }

  /// Returns the port number after the first colon that follows `part` in the output, or -1.
  int port(String part) throws IOException {
    String line = line(part);
    String afterColon = line.substring(line.indexOf(part)).replaceFirst("^[^:]*:", "");
    return Integer.parseInt(
        Optional.of(afterColon.replaceFirst("[^0-9].*", ""))
            .filter(s -> !s.isEmpty())
            .orElse("-1"));
  }

  @Override
  public void close() {
    process.destroy(); // lets a localnet delete its ledgers
    var _ = process.onExit().completeOnTimeout(process, 5, TimeUnit.SECONDS).join();
    process.destroyForcibly();
  }
}
