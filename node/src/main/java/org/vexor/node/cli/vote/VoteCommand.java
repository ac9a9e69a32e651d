package org.vexor.node.cli.vote;

import picocli.CommandLine.Command;

/// `vexor vote`: the parent of the voting commands.
@Command(
    name = "vote",
    description = {
      "Send votes for a vote account.",
      "Example: vexor vote send --cluster testnet --identity identity.json --vote-account PUBKEY --guard votes --skip 1200"
    },
    subcommands = VoteSendCommand.class)
public final class VoteCommand {}
