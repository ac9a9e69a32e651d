package org.vexor.node.cli.tpu;

import picocli.CommandLine.Command;

/// `vexor tpu`: the parent of the standalone TPU client and server.
@Command(
    name = "tpu",
    description = {
      "Run a TPU QUIC client or server.",
      "Example: vexor tpu serve --listen 127.0.0.1:8009"
    },
    subcommands = {TpuSendCommand.class, TpuServeCommand.class})
public final class TpuCommand {}
