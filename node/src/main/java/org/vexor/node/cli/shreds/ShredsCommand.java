package org.vexor.node.cli.shreds;

import picocli.CommandLine.Command;

/// `vexor shreds`: the parent of the commands for shred captures.
@Command(
    name = "shreds",
    description = {
      "Decode or replay shred captures.",
      "Example: vexor shreds decode shreds.pcap --json"
    },
    subcommands = {DecodeCommand.class, ReplayCommand.class})
public final class ShredsCommand {}
