package org.vexor.node.cli.tunnel;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.vexor.gateway.tunnel.UdpMode;
import org.vexor.masque.local.ListenerLimits;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `vexor tunnel udp`: forwards local UDP ports over CONNECT-UDP.
@Command(
    name = "udp",
    description = {
      "Forward local UDP ports through a proxy (CONNECT-UDP).",
      "Example: vexor tunnel udp --proxy proxy.example:443 --auth credentials --target 192.0.2.7:53 --listen 127.0.0.1:5353",
      "Repeat --target and --listen for more ports. Each local sender gets its own tunnel, which reconnects automatically."
    })
final class TunnelUdpCommand implements Callable<Integer> {
  /// One `--listen` address, and the `--target` to which its datagrams are forwarded.
  static final class PortForward {
    @Option(
        names = "--target",
        paramLabel = "HOST:PORT",
        required = true,
        description = "Destination of the forwarded datagrams; the proxy resolves its name")
    private String target = "";

    @Option(
        names = "--listen",
        paramLabel = "ADDR:PORT",
        required = true,
        description = "Local UDP address that is forwarded to --target")
    private String listen = "";
  }

  @ArgGroup(exclusive = false, multiplicity = "1..*")
  private List<PortForward> portForwards = new ArrayList<>();

  @Option(
      names = "--tunnels",
      paramLabel = "N",
      defaultValue = "1024",
      description =
          "Maximum number of tunnels per --listen port, one for each local sender; at the limit, the least recently used tunnel is closed (default: ${DEFAULT-VALUE})")
  private int maxTunnelsPerPort;

  @Mixin private TunnelSession session = new TunnelSession();

  @Override
  public Integer call() throws ConfigException {
    if (maxTunnelsPerPort < 1) {
      throw new ConfigException("--tunnels " + maxTunnelsPerPort + ": must be at least 1");
    }
    var ports = new ArrayList<UdpMode.Port>();
    for (PortForward portForward : portForwards) {
      UdpTarget target = ConfigException.parse("", () -> UdpTarget.of(portForward.target));
      Endpoint listen = ConfigException.parse("", () -> Endpoint.parse(portForward.listen));
      ports.add(new UdpMode.Port(target, listen));
    }
    ListenerLimits limits = ListenerLimits.DEFAULT.withTunnels(maxTunnelsPerPort);
    return session.run((proxy, events) -> new UdpMode(proxy, events, ports, limits));
  }
}
