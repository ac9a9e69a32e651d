package org.vexor.node.cli;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The exit code and output of a command that was run in this process.
public record CliRun(int exitCode, String out, String err) {
  /// Runs a command with the [#defaultEnvironment] added to this process's.
  public static CliRun of(String... arguments) {
    var environment = new HashMap<>(System.getenv());
    environment.putAll(defaultEnvironment(arguments));
    return of(environment, arguments);
  }

  /// The environment variables of a command under test. They let `vexor run` start without a leader
  /// schedule, since most tests send it synthetic shreds or none.
  public static Map<String, String> defaultEnvironment(String... arguments) {
    return List.of(arguments).indexOf("run") == 0
        ? Map.of("VEXOR_RUN_ALLOW_UNVERIFIED_SHREDS", "true")
        : Map.of();
  }

  public static CliRun of(Map<String, String> environment, String... arguments) {
    var out = new StringWriter();
    var err = new StringWriter();
    int exitCode =
        VexorCommand.commandLine(environment, arguments)
            .setOut(new PrintWriter(out, true))
            .setErr(new PrintWriter(err, true))
            .execute(arguments);
    return new CliRun(exitCode, out.toString(), err.toString());
  }

  public List<String> errLines() {
    return err.lines().toList();
  }
}
