package org.vexor.node.cli.perf;

import picocli.CommandLine.Command;

/// `vexor perf`: the parent of the two sides of a packet rate test.
@Command(
    name = "perf",
    description = {
      "Measure packet rates between two hosts.",
      "Example: vexor perf receive --listen 10.0.0.2:9000"
    },
    subcommands = {PerfReceiveCommand.class, PerfSendCommand.class})
public final class PerfCommand {}
