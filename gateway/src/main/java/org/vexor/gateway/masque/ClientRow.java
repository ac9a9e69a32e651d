package org.vexor.gateway.masque;

import java.time.temporal.ChronoUnit;
import java.util.List;
import org.vexor.base.internal.Metrics;
import org.vexor.masque.client.ClientStatus;
import org.vexor.masque.client.MasqueClient;
import org.vexor.runtime.status.ComponentSource;
import org.vexor.runtime.status.ComponentStatus;

/// The status row of a MASQUE client.
public final class ClientRow implements ComponentSource {
  private final MasqueClient client;
  private final RefusalTracker refused;

  public ClientRow(MasqueClient client) {
    this(client, new RefusalTracker());
  }

  /// @param refused tracks the refusals of the client's tunnels
  public ClientRow(MasqueClient client, RefusalTracker refused) {
    this.client = client;
    this.refused = refused;
  }

  @Override
  public List<ComponentStatus> status() {
    ClientStatus status = client.status();
    if (status.phase() == ClientStatus.Phase.READY && refused.last().isPresent()) {
      return List.of(refusedStatus(status, refused.last().get()));
    }
    return List.of(
        new ComponentStatus(
            "MASQUE client",
            state(status),
            status.toString(),
            "since " + status.since().truncatedTo(ChronoUnit.SECONDS),
            action(client, status),
            metrics(status)));
  }

  /// The row of a client that is connected, but whose tunnels are refused.
  private static ComponentStatus refusedStatus(
      ClientStatus status, RefusalTracker.Refusal refusal) {
    return new ComponentStatus(
        "MASQUE client",
        refusal.affectsAll() ? ComponentStatus.State.OFF : ComponentStatus.State.DEGRADED,
        "no tunnel to " + refusal.target() + ": " + refusal.reason(),
        status.toString(),
        refusal.affectsAll()
            ? "set valid proxy credentials: --auth FILE"
            : "check the target and the proxy's --allow and --deny rules",
        metrics(status));
  }

  static ComponentStatus.State state(ClientStatus status) {
    return switch (status.phase()) {
      case READY -> ComponentStatus.State.READY;
      case DEGRADED -> ComponentStatus.State.DEGRADED;
      case CONNECTING, UNREACHABLE, CLOSED -> ComponentStatus.State.OFF;
    };
  }

  static String action(MasqueClient client, ClientStatus status) {
    return switch (status.phase()) {
      case DEGRADED, UNREACHABLE ->
          "run vexor doctor --proxy " + client.options().template().authority();
      case READY, CONNECTING, CLOSED -> "";
    };
  }

  private static Metrics metrics(ClientStatus status) {
    var metrics = new Metrics();
    metrics.gauge(
        "connected_now", "1 while connected to the proxy", status.version().isPresent() ? 1 : 0);
    metrics.gauge(
        "http_version_now",
        "HTTP version of the connection to the proxy: 3, 2, 1, or 0 without one",
        status.version().map(used -> 3 - used.ordinal()).orElse(0));
    return metrics;
  }
}
