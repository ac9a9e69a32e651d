package org.vexor.node.cli.perf;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `vexor perf`: the parent of the two sides of a packet rate test.
@Command(
    name = "perf",
    description = {
      "Measure packet rates between two hosts.",
      "Example: vexor perf receive --listen 10.0.0.2:9000"
    },
    subcommands = {PerfReceiveCommand.class, PerfSendCommand.class},
    synopsisSubcommandLabel = "COMMAND",
    mixinStandardHelpOptions = true)
public final class PerfCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "missing subcommand: receive or send");
  }
}
