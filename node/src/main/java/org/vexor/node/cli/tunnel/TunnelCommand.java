package org.vexor.node.cli.tunnel;

import picocli.CommandLine.Command;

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
    })
public final class TunnelCommand {}
