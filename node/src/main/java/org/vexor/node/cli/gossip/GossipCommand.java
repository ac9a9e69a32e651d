package org.vexor.node.cli.gossip;

import picocli.CommandLine.Command;

/// `vexor gossip`: the parent of the gossip-only commands.
@Command(
    name = "gossip",
    description = {
      "Run a gossip-only node.",
      "Example: vexor gossip serve --listen 127.0.0.1:8001 --shred-version 1"
    },
    subcommands = {GossipServeCommand.class})
public final class GossipCommand {}
