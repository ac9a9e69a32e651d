package org.vexor.node.cli.tunnel;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `vexor tunnel`: the parent of the MASQUE client commands.
@Command(
    name = "tunnel",
    description = {
      "Tunnel local traffic through a MASQUE proxy.",
      "Example: vexor tunnel socks --proxy proxy.example:443 --auth credentials"
    },
    subcommands = {
      TunnelUdpCommand.class,
      TunnelSocksCommand.class,
      TunnelTransparentCommand.class,
      TunnelIpCommand.class
    },
    synopsisSubcommandLabel = "COMMAND",
    mixinStandardHelpOptions = true)
public final class TunnelCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "missing subcommand: udp, socks, transparent or ip");
  }
}
