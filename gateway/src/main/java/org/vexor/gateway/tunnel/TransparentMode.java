package org.vexor.gateway.tunnel;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.vexor.base.host.Ipv6Support;
import org.vexor.gateway.ip.NameServers;
import org.vexor.gateway.transparent.RedirectRules;
import org.vexor.gateway.transparent.TransparentRules;
import org.vexor.linux.Errno;
import org.vexor.linux.KernelException;
import org.vexor.masque.ProxyClient;
import org.vexor.masque.front.FrontCounters;
import org.vexor.masque.front.FrontLimits;
import org.vexor.masque.front.TransparentFront;
import org.vexor.masque.proxy.policy.Network;
import org.vexor.masque.uri.UriTemplate;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.internal.Problem;

/// Captures the host's TCP and UDP traffic with TPROXY.
public final class TransparentMode implements TunnelMode {
  private static final String RULES_LOST =
      "the nftables rules were removed, so traffic bypasses the proxy; restart the tunnel";

  private final TunnelEvents events;
  private final TransparentFront listener;
  private final TransparentRules rules;

  /// Whether IPv6 destinations are selected, but there is no IPv6 listener.
  private final boolean missesIpv6;

  private volatile Optional<String> routingFailure = Optional.empty();

  /// @param selection what to capture; the proxy and the host's name servers are always excluded
  /// @param captureBridges whether to capture containers' traffic too
  /// @throws IllegalStateException if the listener or the rules cannot be set up
  public TransparentMode(
      ProxyClient proxy,
      TunnelEvents events,
      FrontLimits limits,
      RedirectRules selection,
      boolean captureBridges) {
    this.events = events;
    UriTemplate template = proxy.client().options().template();
    List<Network> only = selection.only();
    var traffic =
        new RedirectRules(
            only,
            Stream.concat(directHosts(template.host()), selection.outside().stream()).toList());
    listener = TransparentFront.start(proxy.client(), limits, events);
    missesIpv6 =
        listener.tcp().stream().allMatch(Endpoint::isIpv4)
            && (only.isEmpty()
                || only.stream().anyMatch(each -> !Endpoint.isIpv4(each.high(), each.low())));
    try {
      if (missesIpv6 && hostUsesIpv6()) {
        throw new IllegalStateException(ipv6Bypass());
      }
      rules = TransparentRules.open(traffic, listener);
    } catch (IllegalStateException e) {
      listener.close();
      throw e;
    }
    if (captureBridges) {
      try {
        rules
            .captureBridges(traffic, listener.udp())
            .ifPresent(why -> report(Level.WARNING, "bridged containers bypass the proxy: " + why));
      } catch (IllegalStateException e) {
        close();
        throw e;
      }
    }
    report(
        Level.INFO,
        "%s to %s goes through %s"
            .formatted(
                rules.capturesUdp() ? "TCP and UDP" : "TCP",
                only.isEmpty()
                    ? "all destinations"
                    : String.join(", ", only.stream().map(Network::toString).toList()),
                template.authority()));
    if (!rules.capturesUdp()) {
      report(
          Level.WARNING,
          "UDP bypasses the proxy: this kernel has no TPROXY; try `modprobe nft_tproxy`");
    }
    rules.onLoss(() -> report(Level.WARNING, RULES_LOST));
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

  private void report(Level level, String text) {
    events.emit(level, "rules", Map.of("state", text), text);
  }

  @Override
  public void tick() {
    Optional<String> failure =
        restoreRoutes()
            .or(() -> missesIpv6 && hostUsesIpv6() ? Optional.of(ipv6Bypass()) : Optional.empty());
    if (routingFailure.isEmpty()) {
      failure.ifPresent(why -> report(Level.WARNING, why));
    }
    routingFailure = failure;
  }

  /// Returns the reason if traffic may bypass the proxy.
  private Optional<String> restoreRoutes() {
    try {
      if (rules.restoreRoutes()) {
        report(Level.WARNING, "restored the policy routing that another program had removed");
      }
      return Optional.empty();
    } catch (KernelException e) {
      // EACCES: IPv6 has been disabled since the start. The IPv4 routes were restored before it.
      return e.errno() == Errno.EACCES && !hostUsesIpv6()
          ? Optional.empty()
          : Optional.of(
              "cannot restore policy routing, so traffic may bypass the proxy: " + e.getMessage());
    }
  }

  private static boolean hostUsesIpv6() {
    try {
      return Ipv6Support.hostHasGlobalAddress();
    } catch (IOException _) {
      return true; // A bypass cannot be ruled out.
    }
  }

  private static String ipv6Bypass() {
    return "this host has an IPv6 address, but IPv6 traffic cannot be captured: "
        + Ipv6Support.explanation()
        + "; restart with IPv6 enabled, or select IPv4 networks with --route";
  }

  @Override
  public List<FrontCounters> counters() {
    return List.of(listener.counters());
  }

  @Override
  public Optional<Problem> problem() {
    return (rules.isLost() ? Optional.of(RULES_LOST) : routingFailure)
        .map(why -> new Problem(why, "restart the tunnel"));
  }

  @Override
  public void close() {
    rules.close();
    listener.close();
  }
}
