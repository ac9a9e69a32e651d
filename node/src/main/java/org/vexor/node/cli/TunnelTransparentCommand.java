package org.vexor.node.cli;

import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.vexor.gateway.ip.NameServers;
import org.vexor.gateway.transparent.RedirectRules;
import org.vexor.gateway.transparent.TransparentRules;
import org.vexor.masque.ProxyClient;
import org.vexor.masque.front.FrontLimits;
import org.vexor.masque.front.TransparentFront;
import org.vexor.masque.proxy.policy.Network;
import org.vexor.packet.Endpoint;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `vexor tunnel transparent`: programs go through the proxy without knowing.
@Command(
    name = "transparent",
    description = {
      "Tunnel the TCP and UDP traffic of this host and its containers (TPROXY).",
      "Example: vexor tunnel transparent --proxy proxy.example:443 --auth credentials",
      "The LAN, the host's name servers, and inbound and open connections stay direct. Needs root and nft; the rules are removed on exit."
    },
    mixinStandardHelpOptions = true)
final class TunnelTransparentCommand implements Callable<Integer> {
  private static final String RULES_LOST =
      "the nftables rules were removed, so traffic bypasses the proxy; restart the tunnel";

  @Option(
      names = "--route",
      paramLabel = "CIDR",
      description =
          "Capture only this destination; repeatable (default: all that takes the default "
              + "route)")
  private List<String> routes = List.of();

  @Option(
      names = "--except",
      paramLabel = "CIDR",
      description = "Do not capture this destination; repeatable")
  private List<String> exceptions = List.of();

  @Option(
      names = "--tunnels",
      paramLabel = "N",
      defaultValue = "4096",
      description =
          "Maximum number of TCP connections, and of UDP flows (default: ${DEFAULT-VALUE})")
  private int tunnels;

  @Option(
      names = "--no-containers",
      description = "Do not capture traffic that this host forwards from bridges")
  private boolean noContainers;

  @Mixin private TunnelSession session = new TunnelSession();

  @Spec private CommandSpec spec;

  TunnelTransparentCommand() {}

  @Override
  public Integer call() throws UserException {
    List<Network> only;
    List<Network> except;
    FrontLimits limits;
    try {
      only = routes.stream().map(Network::parse).toList();
      except = exceptions.stream().map(Network::parse).toList();
      limits = new FrontLimits(tunnels, tunnels, FrontLimits.DEFAULT.idle());
    } catch (IllegalArgumentException e) {
      throw new UserException(String.valueOf(e.getMessage()), e);
    }
    return session.runMarked(
        spec.commandLine().getOut(),
        spec.commandLine().getErr(),
        (run, told) -> open(run, told, limits, only, except));
  }

  private TunnelSession.Fronts open(
      ProxyClient run,
      TunnelSession told,
      FrontLimits limits,
      List<Network> only,
      List<Network> except) {
    List<Network> outside =
        Stream.concat(directHosts(run.client().options().template().host()), except.stream())
            .toList();
    TransparentFront front = TransparentFront.start(run.client(), limits, told::tunnel);
    try {
      var traffic = new RedirectRules(only, outside);
      TransparentRules rules = TransparentRules.open(traffic, front);
      if (!noContainers) {
        rules
            .captureBridges(traffic, front.udp())
            .ifPresent(
                why -> say(told, Level.WARNING, "bridged containers bypass the proxy: " + why));
      }
      say(
          told,
          Level.INFO,
          "%s to %s goes through %s"
              .formatted(
                  rules.leadsUdp() ? "TCP and UDP" : "TCP",
                  only.isEmpty() ? "all destinations" : String.join(", ", texts(only)),
                  run.client().options().template().authority()));
      if (!rules.leadsUdp()) {
        say(
            told,
            Level.WARNING,
            "UDP bypasses the proxy: this kernel has no TPROXY; try `modprobe nft_tproxy`");
      }
      rules.onLoss(() -> say(told, Level.WARNING, RULES_LOST));
      return new Led(front, rules);
    } catch (IllegalStateException e) {
      front.close();
      throw e;
    }
  }

  /// The host's name servers, and the proxy's host, which refuses tunnels to itself.
  private static Stream<Network> directHosts(String proxy) {
    try {
      return Stream.concat(
              NameServers.ofHost().stream(), Stream.of(InetAddress.getAllByName(proxy)))
          .map(each -> Endpoint.of(each, 0))
          .map(each -> new Network(each.high(), each.low(), 128));
    } catch (UnknownHostException e) {
      throw new IllegalStateException("cannot resolve the host of --proxy: " + e.getMessage(), e);
    }
  }

  private static List<String> texts(List<Network> networks) {
    return networks.stream().map(Network::toString).toList();
  }

  private static void say(TunnelSession told, Level level, String line) {
    told.say(level, "rules", Map.of("state", line), line);
  }

  private record Led(TransparentFront front, TransparentRules rules)
      implements TunnelSession.Fronts {
    @Override
    public Map<String, Number> figures() {
      return front.counters().figures();
    }

    @Override
    public Optional<String> problem() {
      return rules.isLost() ? Optional.of(RULES_LOST) : Optional.empty();
    }

    @Override
    public void close() {
      rules.close();
      front.close();
    }
  }
}
