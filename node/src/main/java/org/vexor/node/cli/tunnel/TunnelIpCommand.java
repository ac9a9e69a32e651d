package org.vexor.node.cli.tunnel;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.vexor.gateway.ip.DefaultRoute;
import org.vexor.gateway.ip.KillSwitchRules;
import org.vexor.gateway.ip.RouteOptions;
import org.vexor.gateway.tunnel.IpMode;
import org.vexor.masque.ip.IpScope;
import org.vexor.masque.proxy.policy.Network;
import org.vexor.masque.uri.UriTemplate;
import org.vexor.node.cli.options.Validated;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `vexor tunnel ip`: a VPN interface over CONNECT-IP.
@Command(
    name = "ip",
    description = {
      "Create a VPN interface through a proxy (CONNECT-IP).",
      "Example: vexor tunnel ip --proxy proxy.example:443 --auth credentials",
      "LAN traffic and inbound connections such as SSH bypass the tunnel. Needs CAP_NET_ADMIN; the interface and its routes are removed on exit."
    })
final class TunnelIpCommand implements Callable<Integer>, Validated {
  @Option(
      names = "--tun",
      paramLabel = "NAME",
      defaultValue = "vexor%d",
      description =
          "Name of the TUN interface (default: the first unused name of vexor0, vexor1 and so on)")
  private String interfaceName = "";

  @Option(
      names = "--target",
      paramLabel = "HOST|CIDR",
      defaultValue = "*",
      description = "Request a tunnel to this host or network only (default: all)")
  private String target = "";

  @Option(
      names = "--ipproto",
      paramLabel = "N",
      defaultValue = "*",
      description =
          "Request a tunnel for one IP protocol number, such as 17 for UDP (default: all)")
  private String protocol = "";

  @Option(
      names = "--route",
      paramLabel = "CIDR",
      description =
          "Route only this network into the tunnel, within the routes that the proxy advertises; repeatable (default: all advertised routes)")
  private List<String> routes = List.of();

  @Option(
      names = "--dns",
      paramLabel = "ADDR",
      description =
          "Name server to query through the tunnel, set with systemd-resolved; repeatable. A full tunnel needs it if the host's name server is private or refuses the proxy")
  private List<String> nameServers = List.of();

  @Option(
      names = "--mtu",
      paramLabel = "N",
      defaultValue = "1500",
      description =
          "Upper limit in bytes of the interface's MTU, which follows the tunnel's path MTU; at least 1280 (default: 1500)")
  private int maxMtu;

  @Option(
      names = "--ip-path",
      paramLabel = "TEMPLATE",
      defaultValue = UriTemplate.DEFAULT_IP_PATH,
      description =
          "URI template path of the proxy's CONNECT-IP service (default: ${DEFAULT-VALUE})")
  private String templatePath = "";

  @Mixin private TunnelSession session = new TunnelSession();

  /// Runs the tunnel. The proxy client's own sockets carry a firewall mark, so that their traffic
  /// is not routed into the tunnel.
  @Override
  public Integer call() throws ConfigException {
    UriTemplate template = ConfigException.parse("", this::template);
    IpScope scope = ConfigException.parse("", this::scope);
    RouteOptions options = ConfigException.parse("", this::routeOptions);
    return session.runWithMarkedSockets(
        options.dns(),
        killSwitchRules(),
        (resolver, killSwitch) ->
            (proxy, events) ->
                new IpMode(
                    proxy, events, interfaceName, template, scope, options, resolver, killSwitch));
  }

  /// Only the path of the template is configured here, so the host is a placeholder.
  private UriTemplate template() {
    return UriTemplate.parseIp("https://proxy" + templatePath);
  }

  private IpScope scope() {
    return IpScope.of(Map.of("target", target, "ipproto", protocol))
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "invalid --target %s or --ipproto %s: expected a host or CIDR, and 1 to 255"
                        .formatted(target, protocol)));
  }

  private RouteOptions routeOptions() {
    if (maxMtu < 1_280) {
      throw new IllegalArgumentException(
          "--mtu " + maxMtu + ": must be at least 1280, the minimum of IPv6");
    }
    return new RouteOptions(
        includedNetworks(), nameServers.stream().map(InetAddress::ofLiteral).toList(), maxMtu);
  }

  private Optional<KillSwitchRules> killSwitchRules() {
    boolean targetsAll =
        target.equals("*")
            || (target.contains("/") && DefaultRoute.isSelectedBy(List.of(Network.parse(target))));
    return Optional.of(KillSwitchRules.ofIpTunnel(!nameServers.isEmpty()))
        .filter(_ -> targetsAll && DefaultRoute.isSelectedBy(includedNetworks()));
  }

  private List<Network> includedNetworks() {
    return routes.stream().map(Network::parse).toList();
  }

  @Override
  public List<?> validate() throws ConfigException {
    return ConfigException.parse("", () -> List.of(template(), scope(), routeOptions()));
  }

  /// Only a warning, since the proxy's routes decide whether the tunnel is full.
  @Override
  public List<String> validationWarnings() {
    return killSwitchRules().flatMap(rules -> rules.problem(List.of())).stream().toList();
  }
}
