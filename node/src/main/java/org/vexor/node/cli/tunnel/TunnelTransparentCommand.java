package org.vexor.node.cli.tunnel;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.vexor.gateway.ip.DefaultRoute;
import org.vexor.gateway.ip.KillSwitchRules;
import org.vexor.gateway.transparent.RedirectRules;
import org.vexor.gateway.tunnel.TransparentMode;
import org.vexor.masque.local.ListenerLimits;
import org.vexor.masque.proxy.policy.Network;
import org.vexor.node.cli.options.Validated;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `vexor tunnel transparent`: a transparent proxy (TPROXY) over MASQUE.
@Command(
    name = "transparent",
    description = {
      "Tunnel the TCP and UDP traffic of this host and its containers (TPROXY).",
      "Example: vexor tunnel transparent --proxy proxy.example:443 --auth credentials",
      "LAN traffic and inbound connections such as SSH bypass the tunnel. Needs root and nft; the rules are removed on exit."
    })
final class TunnelTransparentCommand implements Callable<Integer>, Validated {
  @Option(
      names = "--route",
      paramLabel = "CIDR",
      description =
          "Tunnel only traffic to this network; repeatable (default: all traffic that takes the default route)")
  private List<String> includedDestinations = List.of();

  @Option(
      names = "--except",
      paramLabel = "CIDR",
      description = "Do not tunnel traffic to this network; repeatable")
  private List<String> excludedDestinations = List.of();

  @Option(
      names = "--dns",
      paramLabel = "ADDR",
      description =
          "Name server that receives all DNS queries through the tunnel. A full tunnel needs it if the host's name server is private or refuses the proxy")
  private @Nullable String nameServer;

  @Option(
      names = "--tunnels",
      paramLabel = "N",
      defaultValue = "4096",
      description =
          "Maximum number of TCP connections; the same limit applies separately to UDP flows (default: ${DEFAULT-VALUE})")
  private int maxTunnels;

  @Option(
      names = "--no-containers",
      description =
          "Do not tunnel containers' traffic, that is, traffic that this host forwards from bridge interfaces")
  private boolean noContainers;

  @Mixin private TunnelSession session = new TunnelSession();

  /// Runs the tunnel. The proxy client's own sockets carry a firewall mark, so that their traffic
  /// is not redirected into the tunnel.
  @Override
  public Integer call() throws ConfigException {
    RedirectRules rules = ConfigException.parse("", this::selection);
    // The local listener's limits: UDP flows, TCP connections, and the idle timeout of a UDP flow.
    ListenerLimits limits =
        ConfigException.parse(
            "", () -> new ListenerLimits(maxTunnels, maxTunnels, ListenerLimits.DEFAULT.idle()));
    session.checkOpenFileLimit(maxTunnels);
    return session.runWithMarkedSockets(
        rules.dns().stream().toList(),
        killSwitchRules(rules),
        (resolver, killSwitch) ->
            (proxy, events) ->
                new TransparentMode(
                    proxy, events, limits, rules, !noContainers, resolver, killSwitch));
  }

  private RedirectRules selection() {
    return new RedirectRules(
        parse(includedDestinations),
        parse(excludedDestinations),
        Optional.ofNullable(nameServer).map(InetAddress::ofLiteral));
  }

  private Optional<KillSwitchRules> killSwitchRules(RedirectRules selection) {
    return Optional.of(
            KillSwitchRules.ofTransparentTunnel(
                selection.outside(), !noContainers, selection.dns().isPresent()))
        .filter(_ -> DefaultRoute.isSelectedBy(selection.only()));
  }

  @Override
  public List<?> validate() throws ConfigException {
    return ConfigException.parse("", this::selection).outside();
  }

  @Override
  public List<String> validationWarnings() {
    return killSwitchRules(selection()).flatMap(rules -> rules.problem(List.of())).stream()
        .toList();
  }

  private static List<Network> parse(List<String> networks) {
    return networks.stream().map(Network::parse).toList();
  }
}
