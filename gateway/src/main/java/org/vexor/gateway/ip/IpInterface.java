package org.vexor.gateway.ip;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.vexor.gateway.host.HostState;
import org.vexor.gateway.host.NftTable;
import org.vexor.linux.KernelException;
import org.vexor.masque.ip.client.IpConfiguration;
import org.vexor.masque.ip.client.IpTunnelListener;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.health.Problem;

/// Applies the addresses, routes and MTU from the proxy to a TUN interface, and keeps them. Routes
/// and DNS settings stay while the tunnel is down, so that nothing leaks. Thread-safe.
public final class IpInterface implements IpTunnelListener, AutoCloseable {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final String OUTAGE_ACTION =
      "check --auth and the proxy's --ip-pool, or run vexor doctor --proxy";
  private static final Problem MISSING_ROUTES =
      new Problem(
          "--route selects all traffic, but the proxy advertises only a part, so the rest is blocked",
          "narrow --route, or check the proxy's --ip-pool and --ip-route");

  private final String guardTable;
  private final RouteOptions options;
  private final BypassResolver resolver;
  private final Optional<KillSwitch> killSwitch;
  private final HostState host;
  private final TunnelRoutes routes;
  private final NameServers nameServers;
  private final ResolverCheck resolverCheck;
  private final Consumer<String> logger;
  private final Consumer<String> warnings;
  private final AtomicReference<@Nullable IpConfiguration> pending = new AtomicReference<>();
  private final AtomicReference<String> reported = new AtomicReference<>("");
  private volatile Optional<String> outage = Optional.of("waiting for the proxy");
  private volatile boolean lacksRoutes;

  // Confined to the thread of `host`.
  private final Set<InetAddress> hostNameServers = new HashSet<>();
  private Optional<NftTable> guard = Optional.empty();
  private Set<Integer> uplinks = Set.of();
  private boolean hasTriedGuard;
  private boolean isConfigured;

  /// @param name of an existing interface
  /// @param killSwitch blocks from now on. If `options` has no routes, it ends when the proxy
  ///   advertises no default route
  /// @param logger receives state changes
  /// @throws KernelException if policy routing cannot be set up
  /// @throws IllegalStateException if the routes of `options` need a kill switch, and it fails
  public IpInterface(
      String name,
      RouteOptions options,
      BypassResolver resolver,
      Optional<KillSwitch> killSwitch,
      Consumer<String> logger,
      Consumer<String> warnings) {
    this.options = options;
    this.resolver = resolver;
    this.killSwitch = killSwitch;
    killSwitch
        .filter(each -> requestsAll() && !each.confirm())
        .ifPresent(KillSwitch::throwIfRefused);
    this.logger = logger;
    this.warnings = warnings;
    String tableSuffix = name.replaceAll("\\W", "_");
    guardTable = "inet vexor_guard_" + tableSuffix;
    nameServers = new NameServers(name, options.dns());
    routes = new TunnelRoutes(name, options);
    host = new HostState(warnings);
    killSwitch
        .filter(_ -> !requestsAll())
        .flatMap(each -> each.blockUntilDecided(host, "inet vexor_start_" + tableSuffix))
        .ifPresent(
            reason -> warnings.accept("traffic goes direct until the proxy responds: " + reason));
    try {
      killSwitch.ifPresent(each -> each.keep(host));
    } catch (IllegalStateException e) {
      close();
      throw e;
    }
    host.keep("the policy rules", HostState.ON_CHANGE, routes::restoreRules);
    host.keep(
        "the rules for replies",
        POLL_INTERVAL,
        new InboundReplies(host, tableSuffix, routes.interfaceIndex(), warnings));
    host.keep("the link and routes", HostState.ON_CHANGE, this::restoreRoutes);
    host.keep("the precedence of the routes", HostState.ON_CHANGE, routes::requireNoOverride);
    host.keep("the DNS settings", POLL_INTERVAL, this::restoreNameServers);
    resolverCheck =
        ResolverCheck.keep(
            host,
            options.dns(),
            options.dns(),
            () -> carriesQueries() && isConfigured && outage.isEmpty(),
            this::hasBeenFull);
    host.start();
  }

  @Override
  public void configured(IpConfiguration configuration) {
    if (isFull(configuration) && !killSwitch.orElseThrow().confirm()) {
      return;
    }
    outage = Optional.empty();
    lacksRoutes = requestsAll() && !isFull(configuration);
    pending.set(configuration);
    host.wake();
  }

  /// Whether the user's routes make the tunnel full, whatever the proxy advertises.
  private boolean requestsAll() {
    return killSwitch.isPresent() && !options.only().isEmpty();
  }

  private boolean isFull(IpConfiguration configuration) {
    return killSwitch.isPresent()
        && DefaultRoute.isCoveredBy(options.select(configuration.routes()));
  }

  @Override
  public void lost(String reason) {
    outage = Optional.of(reason);
    report("lost: " + reason);
  }

  /// Why the interface carries no traffic, or not all of it; empty while it does.
  public Optional<Problem> problem() {
    return Optional.of(MISSING_ROUTES)
        .filter(_ -> lacksRoutes)
        .or(host::problem)
        .or(() -> outage.map(reason -> new Problem(reason, OUTAGE_ACTION)))
        .or(() -> resolverCheck.problem().filter(_ -> carriesQueries()));
  }

  private boolean carriesQueries() {
    return !options.dns().isEmpty() || hasBeenFull();
  }

  private boolean hasBeenFull() {
    return killSwitch.filter(KillSwitch::isFull).isPresent();
  }

  private void report(String line) {
    if (!line.equals(reported.getAndSet(line))) {
      logger.accept(line);
    }
  }

  private boolean restoreRoutes() {
    Set<Integer> current = routes.uplinks();
    uplinks = current.isEmpty() ? uplinks : current;
    IpConfiguration next = pending.get();
    if (next == null) {
      return routes.restoreRoutes();
    }
    if (isFull(next)) {
      routes.setFull();
    }
    String summary = routes.apply(next);
    isConfigured = true;
    updateGuard();
    if (!isFull(next) && killSwitch.isPresent() && killSwitch.get().lift(host)) {
      warnings.accept(KillSwitch.ABANDONED);
    }
    pending.compareAndSet(next, null);
    boolean ipv6 =
        next.addresses().stream().anyMatch(each -> !Endpoint.isIpv4(each.high(), each.low()));
    report(
        summary
            + (!routes.capturesIpv6()
                ? (isFull(next) ? "; IPv6 is blocked" : "")
                : ipv6 ? "" : "; IPv6 is blocked (withdrawn by the proxy, or MTU below 1280)"));
    return false;
  }

  private boolean restoreNameServers() throws IOException {
    routes.followNameServers();
    // The guard would block a local resolver that has yet to look up the proxy's name.
    if (options.dns().isEmpty() || (!isConfigured && resolver.lastAddresses().isEmpty())) {
      return false;
    }
    updateGuard();
    return isConfigured && nameServers.restore(guard.isPresent());
  }

  private void updateGuard() {
    hostNameServers.addAll(NameServers.ofHost());
    options.dns().forEach(hostNameServers::remove);
    List<String> rules =
        LeakGuard.rules(
            routes.interfaceIndex(), uplinks, routes.sources(), options.dns(), hostNameServers);
    if (hasTriedGuard) {
      if (guard.isPresent() && !guard.get().hasRules(rules)) {
        guard.get().update(rules);
        resetQueries();
      }
      return;
    }
    hasTriedGuard = true;
    String consequence = "no nftables rules guard against leaks: ";
    try {
      switch (NftTable.openOwned(host, guardTable, rules)) {
        case NftTable.Attempt.Done(NftTable table) -> guard = Optional.of(table);
        case NftTable.Attempt.Refused(String reason) -> warnings.accept(consequence + reason);
      }
    } catch (IllegalStateException e) {
      warnings.accept(consequence + e.getMessage());
    }
    resetQueries();
  }

  private void resetQueries() {
    if (guard.isPresent() && !options.dns().isEmpty()) {
      NameServers.resetQueryFlows();
    }
  }

  @Override
  public void close() {
    host.close();
    routes.close();
    resetQueries();
  }
}
