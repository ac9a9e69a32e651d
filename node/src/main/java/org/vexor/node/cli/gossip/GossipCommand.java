package org.vexor.node.cli.gossip;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `vexor gossip`: the parent of the gossip-only commands.
@Command(
    name = "gossip",
    description = {
      "Run a gossip-only node.",
      "Example: vexor gossip serve --listen 127.0.0.1:8001 --shred-version 1"
    },
    subcommands = {GossipServeCommand.class},
    synopsisSubcommandLabel = "COMMAND",
    mixinStandardHelpOptions = true)
public final class GossipCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "missing subcommand: serve");
  }
}
