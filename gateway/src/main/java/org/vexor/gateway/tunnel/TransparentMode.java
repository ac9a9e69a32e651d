package org.vexor.gateway.tunnel;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.vexor.base.host.Ipv6Support;
import org.vexor.gateway.host.HostState;
import org.vexor.gateway.ip.BypassResolver;
import org.vexor.gateway.ip.KillSwitch;
import org.vexor.gateway.ip.NameServers;
import org.vexor.gateway.ip.ResolverCheck;
import org.vexor.gateway.transparent.RedirectRules;
import org.vexor.gateway.transparent.TransparentRules;
import org.vexor.masque.ProxyClient;
import org.vexor.masque.local.ListenerCounters;
import org.vexor.masque.local.ListenerLimits;
import org.vexor.masque.local.TransparentProxy;
import org.vexor.masque.proxy.policy.Network;
import org.vexor.masque.uri.UriTemplate;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.health.Problem;

/// Captures the host's TCP and UDP traffic with TPROXY.
public final class TransparentMode implements TunnelMode {
  private final TunnelEvents events;
  private final TransparentProxy listener;
  private final TransparentRules rules;

  private final HostState host;
  private final boolean redirectsQueries;
  private final Optional<ResolverCheck> resolverCheck;

  /// @param selection what to capture; the proxy is excluded, and in a split tunnel the host's name
  ///   servers are too
  /// @param captureBridges whether to capture containers' traffic too
  /// @param killSwitch present for a full tunnel
  /// @throws IllegalStateException if the listener or the rules cannot be set up
  public TransparentMode(
      ProxyClient proxy,
      TunnelEvents events,
      ListenerLimits limits,
      RedirectRules selection,
      boolean captureBridges,
      BypassResolver resolver,
      Optional<KillSwitch> killSwitch) {
    this.events = events;
    redirectsQueries = selection.dns().isPresent();
    killSwitch.filter(each -> !each.confirm()).ifPresent(KillSwitch::throwIfRefused);
    UriTemplate template = proxy.client().options().template();
    List<Network> only = selection.only();
    listener =
        TransparentProxy.start(
            proxy.connectionLoops(), proxy.client(), limits, events, selection::target);
    host = new HostState(warning -> report(Level.WARNING, warning));
    // IPv6 destinations are selected, but there is no IPv6 listener.
    boolean missesIpv6 =
        listener.tcp().stream().allMatch(Endpoint::isIpv4)
            && (only.isEmpty()
                || only.stream().anyMatch(each -> !Endpoint.isIpv4(each.high(), each.low())));
    Supplier<RedirectRules> traffic =
        () -> captured(selection, resolver.lastAddresses(), killSwitch.isPresent());
    try {
      killSwitch.ifPresent(each -> each.keep(host));
      if (missesIpv6) {
        boolean _ = requireNoIpv6();
        host.keep(
            "the capture of all traffic", HostState.ON_CHANGE, TransparentMode::requireNoIpv6);
      }
      rules = TransparentRules.open(host, traffic, listener);
    } catch (IllegalStateException e) {
      host.close();
      listener.close();
      throw e;
    }
    String uncaptured = killSwitch.isPresent() ? " is blocked: " : " bypasses the proxy: ";
    try {
      if (captureBridges) {
        rules
            .captureBridges(traffic, listener.udp())
            .ifPresent(
                reason -> report(Level.WARNING, "containers' traffic" + uncaptured + reason));
      }
      killSwitch.ifPresent(each -> each.refresh(host));
      resetQueries();
    } catch (IllegalStateException e) {
      close();
      throw e;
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
          "UDP" + uncaptured + "this kernel has no TPROXY; try `modprobe nft_tproxy`");
    }
    resolverCheck =
        Optional.of(selection.dns().stream().toList())
            .filter(servers -> !servers.isEmpty() || killSwitch.isPresent())
            .map(
                servers ->
                    ResolverCheck.keep(
                        host,
                        servers,
                        selection.probeAddresses(),
                        () -> proxy.client().status().version().isPresent(),
                        killSwitch::isPresent));
    host.start();
  }

  /// Omits the proxy, which refuses tunnels to its own host. A split tunnel leaves the queries
  /// direct until the proxy is known, so that a local resolver can look it up.
  private static RedirectRules captured(
      RedirectRules selection, List<InetAddress> proxy, boolean isFull) {
    var dns = selection.dns().filter(_ -> isFull || !proxy.isEmpty());
    return new RedirectRules(selection.only(), selection.outside(), dns)
        .except(hosts(proxy))
        .except(isFull ? List.of() : hosts(NameServers.ofHost()));
  }

  private static List<Network> hosts(List<InetAddress> addresses) {
    return addresses.stream()
        .map(each -> Endpoint.of(each, 0))
        .map(each -> new Network(each.high(), each.low(), 128))
        .toList();
  }

  private void report(Level level, String text) {
    events.emit(level, "rules", Map.of("state", text), text);
  }

  private static boolean hostUsesIpv6() {
    try {
      return Ipv6Support.hostHasGlobalAddress();
    } catch (IOException _) {
      return true; // A bypass cannot be ruled out.
    }
  }

  private static boolean requireNoIpv6() {
    if (hostUsesIpv6()) {
      throw new IllegalStateException(
          "this host has an IPv6 address, but IPv6 traffic cannot be captured: "
              + Ipv6Support.explanation()
              + "; restart with IPv6 enabled, or select IPv4 networks with --route");
    }
    return false;
  }

  @Override
  public List<ListenerCounters> counters() {
    return List.of(listener.counters());
  }

  @Override
  public Optional<Problem> problem() {
    return host.problem().or(() -> resolverCheck.flatMap(ResolverCheck::problem));
  }

  @Override
  public void close() {
    rules.close();
    listener.close();
    resetQueries();
  }

  private void resetQueries() {
    if (redirectsQueries) {
      NameServers.resetQueryFlows();
    }
  }
}
