package org.vexor.node.cli.tpu;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `vexor tpu`: the parent of the standalone TPU client and server.
@Command(
    name = "tpu",
    description = {
      "Run a TPU QUIC client or server.",
      "Example: vexor tpu serve --listen 127.0.0.1:8009"
    },
    subcommands = {TpuSendCommand.class, TpuServeCommand.class},
    synopsisSubcommandLabel = "COMMAND",
    mixinStandardHelpOptions = true)
public final class TpuCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "missing subcommand: send or serve");
  }
}
