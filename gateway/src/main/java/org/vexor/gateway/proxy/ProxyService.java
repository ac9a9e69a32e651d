package org.vexor.gateway.proxy;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.vexor.gateway.config.FileWatcher;
import org.vexor.gateway.ip.ForwardFirewall;
import org.vexor.gateway.ip.ProxyInterface;
import org.vexor.gateway.masque.ClientRow;
import org.vexor.gateway.masque.ProxyProbe;
import org.vexor.gateway.masque.TunnelHealth;
import org.vexor.masque.ProxyClient;
import org.vexor.masque.bind.proxy.BindService;
import org.vexor.masque.ip.proxy.IpService;
import org.vexor.masque.proxy.MasqueProxy;
import org.vexor.masque.proxy.outbound.Upstream;
import org.vexor.masque.proxy.resolve.SystemResolver;
import org.vexor.masque.proxy.tunnel.AccessLog;
import org.vexor.masque.proxy.tunnel.TunnelKind;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.report.EngineStatus;
import org.vexor.packet.report.RateSampler;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.Components;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.status.NodeLog;
import org.vexor.runtime.status.Row;

/// A running proxy, with what it needs on its host: certificate renewal, reloads, and the interface
/// of its IP tunnels. Not thread-safe, except for [#components], [#problem] and [#requestReload].
public final class ProxyService implements AutoCloseable {
  private static final int POLLS_PER_SECOND = 5;
  private static final int FIREWALL_CHECK_SECONDS = 60;

  private final ProxyConfig config;
  private final Optional<StakedNodes> staked;
  private final ProxyCertificate certificate;
  private final Optional<IpService> ip;
  private final MasqueProxy proxy;
  private final ProxyReload reload;
  private final PacketEngine engine;
  private final RateSampler rates;
  private final ListenerHealth listeners;
  private final ProxyRow row;
  private final Optional<TunnelHealth> upstream;
  private final Components components = new Components();
  private final NodeLog log;
  private List<String> firewallWarnings = List.of();

  /// What a proxy uses besides its configuration. None of it is closed with the proxy.
  ///
  /// @param source reads the configuration for a reload
  /// @param watchedFiles a change of one of them causes a reload
  /// @param boundPorts empty unless bound UDP is enabled
  public record Dependencies(
      ProxyReload.Source source,
      List<Path> watchedFiles,
      AccessLog accessLog,
      Optional<StakedNodes> staked,
      Optional<BindService> boundPorts,
      Optional<ProxyClient> upstream) {}

  /// Validates the configuration, and then binds the ports.
  ///
  /// @param log receives lines for the operator
  /// @throws ConfigException if the configuration is invalid
  public ProxyService(ProxyConfig config, Dependencies dependencies, NodeLog log)
      throws ConfigException {
    this.config = config;
    this.log = log;
    staked = dependencies.staked();
    var watchedFiles = new FileWatcher(dependencies.watchedFiles());
    var credentials = new CredentialLoader(staked);
    var settings = ProxySetup.settings(config, credentials);
    certificate = ProxyCertificate.open(config);
    var options = ProxySetup.options(config, credentials, certificate);
    var resolver =
        new SystemResolver(config.limits().dnsTimeout(), config.limits().maxConcurrentDnsLookups());
    ip = ProxySetup.packets(config, certificate);
    try {
      proxy =
          MasqueProxy.start(
              options,
              settings,
              resolver,
              dependencies.accessLog(),
              ip,
              dependencies.boundPorts(),
              dependencies.upstream().map(next -> new Upstream(next.client())));
    } catch (RuntimeException e) {
      restoreHost();
      throw e;
    }
    reload = new ProxyReload(proxy, config, dependencies.source(), watchedFiles, credentials);
    engine = proxy.sockets().all().getFirst().engine();
    rates = new RateSampler(engine.counters(), System::nanoTime);
    listeners =
        new ListenerHealth(
            proxy, () -> certificate.current().certificates().getFirst(), System::nanoTime);
    row = new ProxyRow(proxy, listeners, certificate.expiry());
    upstream =
        dependencies
            .upstream()
            .map(ProxyClient::client)
            .map(
                next ->
                    new TunnelHealth(
                        next, ProxyProbe.ofAdmission(next), "--upstream-auth", System::nanoTime));
    components.add(row);
    components.add(certificate.expiry());
    upstream.ifPresent(health -> components.add(new ClientRow(health)));
    components.add(() -> Row.ifPresent("IP tunnels", hostProblem()));
    listeners.start();
  }

  /// Why the proxy does not serve new clients; empty if it does.
  public Optional<Problem> problem() {
    return row.problem()
        .or(() -> upstream.flatMap(TunnelHealth::problem).map(each -> each.causing("upstream")))
        .or(this::hostProblem);
  }

  public MasqueProxy proxy() {
    return proxy;
  }

  public ProxyCertificate certificate() {
    return certificate;
  }

  public Components components() {
    return components;
  }

  public EngineStatus engineStatus() {
    return EngineStatus.of(engine, rates);
  }

  /// Reloads the settings and the certificate within a second.
  public void requestReload() {
    reload.requestReload();
    certificate.requestReload();
  }

  /// Runs the periodic work on the calling thread until `isDone`, and then drains the tunnels.
  ///
  /// @param reloadSuffix appended to the message of each reload
  public void run(BooleanSupplier isDone, Supplier<String> reloadSuffix) {
    reload.checkForMissedChange();
    for (long poll = 1; !isDone.getAsBoolean(); poll++) {
      LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1) / POLLS_PER_SECOND);
      upstream.ifPresent(health -> health.poll(upstreamTunnels(), Optional.empty()));
      if (poll % (FIREWALL_CHECK_SECONDS * POLLS_PER_SECOND) == 0) {
        checkFirewall();
      }
      if (poll % POLLS_PER_SECOND == 0) {
        boolean _ = rates.sample();
        row.sample();
        if (staked.filter(StakedNodes::poll).isPresent()) {
          reload.requestReload();
        }
        reload.poll((level, line) -> log.log(level, line + reloadSuffix.get()));
        certificate.poll(log);
      }
    }
    listeners.close();
    drain();
  }

  private long upstreamTunnels() {
    return proxy.counters().granted(TunnelKind.UDP) + proxy.counters().granted(TunnelKind.TCP);
  }

  /// Warns, once each, of firewall chains that drop the traffic of IP tunnels.
  public void checkFirewall() {
    if (!config.ip().pool().isEmpty() && config.ip().hasEgress()) {
      List<String> current = ForwardFirewall.warnings(config.ip().pool());
      current.stream().filter(each -> !firewallWarnings.contains(each)).forEach(log::warn);
      firewallWarnings = current;
    }
  }

  private Optional<Problem> hostProblem() {
    return ip.flatMap(
        service ->
            service.port() instanceof ProxyInterface device ? device.problem() : Optional.empty());
  }

  private void drain() {
    int tunnels = proxy.admission().quotas().tunnels();
    if (tunnels > 0 && !config.drain().isZero()) {
      log.info(
          "draining; %d open tunnels may continue for %d s"
              .formatted(tunnels, config.drain().toSeconds()));
    }
    try {
      boolean _ = proxy.drain(config.drain());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Removes the interface of IP tunnels, with its NAT and forwarding settings. Idempotent.
  public void restoreHost() {
    ip.ifPresent(service -> service.port().close());
  }

  @Override
  public void close() {
    listeners.close();
    try {
      proxy.close();
    } finally {
      restoreHost();
    }
  }
}
