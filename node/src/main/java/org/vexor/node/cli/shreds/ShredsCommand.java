package org.vexor.node.cli.shreds;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `vexor shreds`: the parent of the commands for shred captures.
@Command(
    name = "shreds",
    description = {
      "Decode or replay shred captures.",
      "Example: vexor shreds decode shreds.pcap --json"
    },
    subcommands = {DecodeCommand.class, ReplayCommand.class},
    synopsisSubcommandLabel = "COMMAND",
    mixinStandardHelpOptions = true)
public final class ShredsCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "missing subcommand: decode or replay");
  }
}
