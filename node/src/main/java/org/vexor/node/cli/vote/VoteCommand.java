package org.vexor.node.cli.vote;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `vexor vote`: the parent of the voting commands.
@Command(
    name = "vote",
    description = {
      "Send votes for a vote account.",
      "Example: vexor vote send --cluster testnet --identity identity.json --vote-account PUBKEY --guard votes --skip 1200"
    },
    subcommands = VoteSendCommand.class,
    synopsisSubcommandLabel = "COMMAND",
    mixinStandardHelpOptions = true)
public final class VoteCommand implements Runnable {
  @Spec private CommandSpec spec;

  VoteCommand() {}

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "missing subcommand: send");
  }
}
