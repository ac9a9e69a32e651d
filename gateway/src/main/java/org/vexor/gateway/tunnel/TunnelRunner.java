package org.vexor.gateway.tunnel;

import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.vexor.base.Metrics;
import org.vexor.base.host.FileDescriptors;
import org.vexor.gateway.ip.KillSwitch;
import org.vexor.gateway.masque.ClientRow;
import org.vexor.gateway.masque.TunnelHealth;
import org.vexor.masque.ProxyClient;
import org.vexor.masque.client.MasqueClient;
import org.vexor.masque.local.ListenerCounters;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.CertificateExpiry;
import org.vexor.runtime.status.Components;
import org.vexor.runtime.status.Row;

/// A running tunnel: a proxy client, the mode that feeds it, and their status rows. Not
/// thread-safe, except for [#components], [#metrics] and [#problem].
public final class TunnelRunner implements AutoCloseable {
  private static final int POLLS_PER_SECOND = 5;

  private final ProxyClient proxy;
  private final TunnelEvents events;
  private final TunnelMode mode;
  private final LimitMonitor limits;
  private final TunnelHealth health;
  private final Optional<CertificateExpiry> certificate;
  private final Components components = new Components();

  /// @param proxy not closed with this runner
  /// @throws IllegalStateException if the mode cannot be opened
  public TunnelRunner(ProxyClient proxy, TunnelEvents events, TunnelMode.Factory factory) {
    this.proxy = proxy;
    this.events = events;
    proxy.client().onStatus(events::onProxyStatus);
    mode = factory.open(proxy, events);
    limits =
        new LimitMonitor(text -> events.emit(Level.WARNING, "limit", Map.of("state", text), text));
    MasqueClient client = proxy.client();
    health =
        new TunnelHealth(
            client, proxy::oversizedDatagrams, mode.probe(client), "--auth", System::nanoTime);
    certificate =
        client
            .options()
            .tls()
            .identity()
            .map(
                _ ->
                    new CertificateExpiry(
                        () -> client.options().tls().identity().orElseThrow().certificates(),
                        "renew --cert"));
    components.add(new ClientRow(health, events.requests()));
    components.add(
        () ->
            mode.problem().stream()
                .map(each -> Row.named("Tunnel").problem(Optional.of(each)).offIf(true).build())
                .toList());
    certificate.ifPresent(components::add);
    components.add(limits);
  }

  /// Adds what a kill switch knows about the route to the proxy to the problems.
  public void explainOutagesWith(KillSwitch killSwitch) {
    health.setOutageAction(killSwitch::outageAction);
  }

  public Components components() {
    return components;
  }

  public Metrics metrics() {
    return mode.metrics();
  }

  /// Why the tunnel carries no traffic; empty if it does.
  public Optional<Problem> problem() {
    String certificateNote =
        certificate
            .flatMap(CertificateExpiry::invalidity)
            .map(invalid -> "; --cert: " + invalid.reason())
            .orElse("");
    return health
        .problem()
        .or(() -> mode.problem().map(problem -> health.connectionProblem().orElse(problem)))
        .map(problem -> new Problem(problem.reason() + certificateNote, problem.action()));
  }

  /// Why the users' traffic is failing now, if that is known.
  private Optional<Problem> trafficFailure() {
    return mode.problem()
        .or(limits::currentProblem)
        .or(events.requests()::egressFailure)
        .or(
            () ->
                FileDescriptors.PROCESS
                    .recentFailure()
                    .map(reason -> new Problem(reason, FileDescriptors.REMEDY)));
  }

  /// Runs the periodic work on the calling thread until `isDone`.
  public void run(BooleanSupplier isDone) {
    for (long poll = 1; !isDone.getAsBoolean(); poll++) {
      LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1) / POLLS_PER_SECOND);
      if (health.poll(mode.received() + events.tcpSuccesses(), trafficFailure())) {
        events.requests().onTraffic();
      }
      if (mode.reportsDatagramSize()) {
        events.sampleDatagramSize(
            Math.min(proxy.client().maxPayloadBytes(), ProxyClient.MAX_DATAGRAM_BYTES));
      }
      if (poll % POLLS_PER_SECOND == 0) {
        proxy.tick();

        limits.sample(
            mode.counters().stream().mapToLong(ListenerCounters::connectionsRefused).sum(),
            mode.counters().stream().mapToLong(ListenerCounters::flowsLostAtTunnelLimit).sum());
      }
    }
  }

  @Override
  public void close() {
    mode.close();
  }
}
