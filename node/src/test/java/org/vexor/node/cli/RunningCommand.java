package org.vexor.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.vexor.testkit.Await;
import picocli.CommandLine;

/// A command that runs on its own thread in this process, with only [CliRun#defaultEnvironment].
/// Closing it stops the command by interrupting that thread.
public final class RunningCommand implements AutoCloseable {

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();
  private final ThreadGroup threadGroup = new ThreadGroup("command");
  private final Thread thread;
  private volatile int exitCode = -1;

  private RunningCommand(String... arguments) {
    CommandLine commandLine =
        VexorCommand.commandLine(CliRun.defaultEnvironment(arguments), arguments)
            .setOut(new PrintWriter(out, true))
            .setErr(new PrintWriter(err, true));
    thread =
        Thread.ofPlatform()
            .group(threadGroup)
            .daemon()
            .unstarted(() -> exitCode = commandLine.execute(arguments));
  }

  /// Starts a command.
  ///
  /// @param arguments each is one argument, or a list of arguments
  public static RunningCommand start(Object... arguments) {
    var command = new RunningCommand(flatten(arguments));
    command.thread.start();
    return command;
  }

  /// Runs a command until it exits by itself.
  public static CliRun run(Object... arguments) {
    try (RunningCommand command = start(arguments)) {
      return command.awaitExit();
    }
  }

  /// Runs a command, and fails unless it exits with status 0.
  public static CliRun runSuccessfully(Object... arguments) {
    CliRun run = run(arguments);
    assertEquals(0, run.exitCode(), run::toString);
    return run;
  }

  /// Parses a command line without running it, and returns the command.
  public static CommandLine parse(Object... arguments) {
    String[] words = flatten(arguments);
    return VexorCommand.commandLine(Map.of(), words).parseArgs(words).asCommandLineList().getLast();
  }

  /// Converts arguments to strings, and replaces each list by its elements.
  public static String[] flatten(Object... arguments) {
    return Arrays.stream(arguments)
        .flatMap(each -> each instanceof List<?> list ? list.stream() : Stream.of(each))
        .map(String::valueOf)
        .toArray(String[]::new);
  }

  /// Polls until the condition holds, and fails after a timeout.
  public static void await(Supplier<String> description, BooleanSupplier condition) {
    Await.until(description, condition::getAsBoolean);
  }

  /// Waits until the condition holds, and fails if the command exits before that.
  public void await(BooleanSupplier condition) {
    await(this::toString, () -> !isRunning() || condition.getAsBoolean());
    assertTrue(isRunning() || condition.getAsBoolean(), this::toString);
  }

  /// Waits for a line on standard output that contains `regex`, and returns the match.
  public MatchResult awaitOut(String regex) {
    return awaitMatch(out, regex);
  }

  /// Waits for a line on standard error that contains `regex`, and returns the match.
  public MatchResult awaitErr(String regex) {
    return awaitMatch(err, regex);
  }

  private MatchResult awaitMatch(StringWriter output, String regex) {
    Matcher matcher = Pattern.compile("(?:" + regex + ").*\n").matcher("");
    await(() -> matcher.reset(output.toString()).find());
    return matcher.toMatchResult();
  }

  /// The live threads that the command has started and whose names begin with `prefix`.
  public List<Thread> threads(String prefix) {
    var threads = new Thread[threadGroup.activeCount() + 16];
    return Arrays.stream(threads, 0, threadGroup.enumerate(threads))
        .filter(each -> each.getName().startsWith(prefix))
        .toList();
  }

  public boolean isRunning() {
    return thread.isAlive();
  }

  /// Waits until the command exits.
  public CliRun awaitExit() {
    await(this::toString, () -> !isRunning());
    return new CliRun(exitCode, out.toString(), err.toString());
  }

  /// Asks the command to stop, without waiting.
  public void requestStop() {
    thread.interrupt();
  }

  /// Stops the command, and waits until it exits.
  public CliRun stop() {
    requestStop();
    return awaitExit();
  }

  @Override
  public void close() {
    CliRun _ = stop();
  }

  /// The output so far.
  @Override
  public String toString() {
    return out.toString() + err;
  }
}
