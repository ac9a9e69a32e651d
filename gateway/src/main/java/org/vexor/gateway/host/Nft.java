package org.vexor.gateway.host;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/// Launches `nft`.
public final class Nft {
  /// Terminals and systemd signal child processes too, and `nft` must survive a reload, log
  /// rotation, thread dump or drain. Without a home directory, it keeps no history of commands.
  private static final String SCRIPT =
      "trap '' HUP INT QUIT TERM USR1; export HOME=/dev/null; exec nft \"$@\"";

  private Nft() {}

  /// Runs commands as one transaction.
  public static CommandResult run(String commands) {
    return CommandResult.run(commands + "\n", command("-f", "-"));
  }

  /// Runs a `list` command, and omits the values of counters and the elements of sets.
  public static CommandResult listRules(String what) {
    return CommandResult.run("", command("--stateless", "--terse", "list " + what));
  }

  /// Starts an interactive process, which exits when its input closes.
  static Process start() throws IOException {
    return new ProcessBuilder(command("-i")).redirectErrorStream(true).start();
  }

  private static List<String> command(String... arguments) {
    return Stream.concat(Stream.of("/bin/sh", "-c", SCRIPT, "nft"), Stream.of(arguments)).toList();
  }
}
