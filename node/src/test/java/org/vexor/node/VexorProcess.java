package org.vexor.node;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.vexor.node.cli.CliRun;
import org.vexor.testkit.Await;

/// Runs `vexor` in a child JVM with this build's classes, and collects its output by line. Closing
/// it kills the process.
public final class VexorProcess implements AutoCloseable {
  /// The timeout for awaiting a condition or the exit of the process. It is long because a JVM
  /// takes several seconds to start on a busy two-core machine.
  private static final long TIMEOUT_NS = 120_000_000_000L;

  private final Process process;
  private final List<String> out = new CopyOnWriteArrayList<>();
  private final List<String> err = new CopyOnWriteArrayList<>();
  private final List<Thread> readers;

  private VexorProcess(Process process) {
    this.process = process;
    readers =
        List.of(
            startLineReader(process.getInputStream(), out),
            startLineReader(process.getErrorStream(), err));
  }

  /// Starts `vexor` with these arguments.
  public static VexorProcess start(String... arguments) throws IOException {
    return startWithWrapper(List.of(), arguments);
  }

  /// Starts `vexor` through a wrapper command, such as `ip netns exec NAME`.
  public static VexorProcess startWithWrapper(List<String> wrapper, String... arguments)
      throws IOException {
    return start(wrapper, Main.class, Map.of(), arguments);
  }

  /// Starts another main class of this build through a wrapper command.
  public static VexorProcess startWithWrapper(
      List<String> wrapper, Class<?> main, List<String> arguments) throws IOException {
    return start(wrapper, main, Map.of(), arguments.toArray(String[]::new));
  }

  /// Starts `vexor` with additional environment variables.
  public static VexorProcess startWithEnvironment(
      Map<String, String> environment, String... arguments) throws IOException {
    return startClass(Main.class, environment, arguments);
  }

  /// Starts `vexor` from a copy of this build.
  public static VexorProcess startWithClassPath(String classPath, String... arguments)
      throws IOException {
    return start(List.of(), classPath, Main.class, Map.of(), arguments);
  }

  /// Starts another main class of this build.
  public static VexorProcess startClass(
      Class<?> main, Map<String, String> environment, String... arguments) throws IOException {
    return start(List.of(), main, environment, arguments);
  }

  private static VexorProcess start(
      List<String> wrapper, Class<?> main, Map<String, String> environment, String... arguments)
      throws IOException {
    return start(wrapper, System.getProperty("java.class.path", ""), main, environment, arguments);
  }

  private static VexorProcess start(
      List<String> wrapper,
      String classPath,
      Class<?> main,
      Map<String, String> environment,
      String... arguments)
      throws IOException {
    List<String> command = new ArrayList<>(wrapper);
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(argument -> argument.startsWith("-javaagent:") && argument.contains("jacoco"))
        .forEach(command::add);
    command.addAll(
        List.of(
            "--enable-native-access=ALL-UNNAMED",
            "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
            "--add-exports=java.base/jdk.internal.module=ALL-UNNAMED",
            "-cp",
            classPath,
            main.getName()));
    command.addAll(List.of(arguments));
    var builder = new ProcessBuilder(command);
    builder.environment().putAll(CliRun.defaultEnvironment(arguments));
    builder.environment().putAll(environment);
    return new VexorProcess(builder.start());
  }

  private static Thread startLineReader(InputStream from, List<String> into) {
    // A virtual thread would occupy its carrier while it reads from a pipe.
    return Thread.ofPlatform()
        .daemon()
        .start(
            () -> {
              try (var lines =
                  new BufferedReader(new InputStreamReader(from, StandardCharsets.UTF_8))) {
                lines.lines().forEach(into::add);
              } catch (UncheckedIOException | IOException e) {
                into.add("(output ended: " + e.getMessage() + ")");
              }
            });
  }

  /// The lines on standard output so far.
  public List<String> out() {
    return out;
  }

  /// The lines on standard error so far.
  public List<String> err() {
    return err;
  }

  public long pid() {
    return process.pid();
  }

  /// Waits for a matching line on standard error, and returns it.
  public String awaitErr(Predicate<String> matcher) {
    await(() -> err.stream().anyMatch(matcher) || readers.stream().noneMatch(Thread::isAlive));
    return err.stream()
        .filter(matcher)
        .findFirst()
        .orElseThrow(
            () ->
                new AssertionError("the process exited without printing a matching line: " + err));
  }

  /// Polls until the condition holds, and fails after two minutes.
  public void await(BooleanSupplier condition) {
    Await.until(() -> "output: " + out + err, condition::getAsBoolean);
  }

  /// Sends SIGTERM, and waits until the process has exited and its output is read.
  ///
  /// @return its exit code
  public int terminate() throws InterruptedException {
    process.toHandle().destroy(); // Process.destroy() would also close the output streams.
    return awaitExit();
  }

  /// Waits until the process has exited and its output is read.
  ///
  /// @return its exit code
  public int awaitExit() throws InterruptedException {
    if (!process.waitFor(TIMEOUT_NS, TimeUnit.NANOSECONDS)) {
      throw new AssertionError("the process did not exit; output: " + out + err);
    }
    for (Thread reader : readers) {
      reader.join();
    }
    return process.exitValue();
  }

  @Override
  public void close() {
    // Process.destroyForcibly() would close the pipes while the readers are blocked on them. A
    // restarted read(2) could then consume data from whatever reuses the file descriptor.
    process.toHandle().destroyForcibly();
  }
}
