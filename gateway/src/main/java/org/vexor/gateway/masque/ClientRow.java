package org.vexor.gateway.masque;

import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import org.vexor.base.Metrics;
import org.vexor.masque.client.ClientStatus;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ComponentSource;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.Row;

/// The status row of a MASQUE client.
public final class ClientRow implements ComponentSource {
  private final TunnelHealth health;
  private final RequestHealth requests;

  public ClientRow(TunnelHealth health) {
    this(health, new RequestHealth(System::nanoTime));
  }

  public ClientRow(TunnelHealth health, RequestHealth requests) {
    this.health = health;
    this.requests = requests;
  }

  @Override
  public List<ComponentStatus> status() {
    ClientStatus status = health.client().status();
    Optional<Problem> failure = health.problem();

    return Row.named("MASQUE client")
        .reason(status.toString())
        .measured("since " + status.since().truncatedTo(ChronoUnit.SECONDS), metrics(status))
        .problem(failure.or(() -> limitation(status)))
        .offIf(failure.isPresent())
        .toList();
  }

  /// What is wrong with a client that has recently carried a tunnel.
  private Optional<Problem> limitation(ClientStatus status) {
    if (status.phase() != ClientStatus.Phase.READY) {
      return Optional.of(new Problem(status.toString(), health.doctorAction()));
    }
    return requests
        .refusal()
        .map(
            refusal ->
                new Problem(
                    "no tunnel to " + refusal.target() + ": " + refusal.reason(),
                    health.action(refusal.cause())))
        .or(health.drops()::problem);
  }

  private Metrics metrics(ClientStatus status) {
    var metrics = new Metrics();
    metrics.gauge(
        "connected_now", "1 while connected to the proxy", status.version().isPresent() ? 1 : 0);
    metrics.gauge(
        "http_version_now",
        "HTTP version of the connection to the proxy: 3, 2, 1, or 0 without one",
        status.version().map(used -> 3 - used.ordinal()).orElse(0));
    health.drops().addMetric(metrics);
    return metrics;
  }
}
