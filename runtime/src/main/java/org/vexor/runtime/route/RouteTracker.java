package org.vexor.runtime.route;

import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.vexor.base.BoundedMaps;
import org.vexor.base.Metrics;
import org.vexor.packet.Endpoint;
import org.vexor.quic.path.RouteAttempt;
import org.vexor.quic.path.RouteDecision;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ComponentSource;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.Row;

/// Remembers the last route to each recent peer, logs changes and provides the `routes` status row.
/// Thread-safe.
public final class RouteTracker implements RouteListener, ComponentSource {
  private static final int MAX_PEERS = 4_096;
  private static final int MAX_CHANGES = 24;

  /// The name of the direct route.
  public static final String DIRECT = "direct";

  private final Consumer<String> lines;
  private final Map<InetSocketAddress, Optional<String>> peers = BoundedMaps.lru(MAX_PEERS);

  /// The current route of each role that sends datagrams.
  private final Map<String, String> roles = new TreeMap<>();

  /// The recent route changes, newest first.
  private final Deque<Turn> turns = new ArrayDeque<>();

  private long directDecisions;
  private long tunnelDecisions;
  private long failedDecisions;

  /// A route change.
  ///
  /// @param atMs Unix time in milliseconds
  /// @param line the decision and its reason
  public record Turn(long atMs, String line) {}

  /// @param lines receives a log line for each decision that changes a peer's route
  public RouteTracker(Consumer<String> lines) {
    this.lines = lines;
  }

  @Override
  public void decided(RouteDecision decision) {
    boolean isChanged;
    String line = line(decision);
    synchronized (this) {
      Optional<String> before = peers.put(decision.remote(), decision.route());
      isChanged = before == null || !before.equals(decision.route());
      if (isChanged) {
        remember(line);
      }
      count(decision.route());
    }
    if (isChanged) {
      lines.accept(line);
    }
  }

  @Override
  public void turned(String role, String route, String reason) {
    String line =
        role + " is routed " + (route.equals(DIRECT) ? "directly" : "via " + route) + ", " + reason;
    synchronized (this) {
      roles.put(role, route);
      remember(line);
    }
    lines.accept(line);
  }

  private void remember(String line) {
    turns.addFirst(new Turn(System.currentTimeMillis(), line));
    if (turns.size() > MAX_CHANGES) {
      turns.removeLast();
    }
  }

  /// The most recent changes, newest first.
  public synchronized List<Turn> recentChanges() {
    return List.copyOf(turns);
  }

  private void count(Optional<String> route) {
    if (route.isEmpty()) {
      failedDecisions++;
    } else if (route.get().equals(DIRECT)) {
      directDecisions++;
    } else {
      tunnelDecisions++;
    }
  }

  private static String line(RouteDecision decision) {
    var line = new StringBuilder("route to ").append(Endpoint.of(decision.remote()));
    line.append(": ").append(decision.route().orElse("none")).append(", ");
    line.append(
        switch (decision.reason()) {
          case POLICY -> "required by the route policy";
          case DIRECT_PREFERRED -> "preferred";
          case DIRECT_FAILED -> "because the direct path failed";
          case DIRECT_FAILED_RECENTLY -> "because the direct path failed recently";
          case DIRECT_DOWN -> "because all recent direct connections failed";
          case DIRECT_AGAIN -> "because the direct path has recovered";
          case WON_RACE -> "because it connected first";
          case NO_TUNNEL -> "because the proxy is unavailable";
          case NOTHING_CAME_THROUGH -> "all routes failed";
        });
    for (RouteAttempt attempt : decision.attempts()) {
      if (attempt.outcome() == RouteAttempt.Outcome.FAILED) {
        line.append("; ").append(attempt.route()).append(" failed after ");
        line.append(attempt.took().toMillis()).append(" ms: ").append(attempt.detail());
      }
    }
    return line.toString();
  }

  @Override
  public synchronized List<ComponentStatus> status() {
    long directPeers = peers.values().stream().filter(Optional.of(DIRECT)::equals).count();
    long unreachable = peers.values().stream().filter(Optional::isEmpty).count();
    long tunnelled = peers.size() - directPeers - unreachable;
    var metrics = new Metrics();
    metrics.gauge("peers_direct_now", "Leaders last reached directly", directPeers);
    metrics.gauge("peers_tunnel_now", "Leaders last reached through the proxy", tunnelled);
    metrics.gauge("peers_unreached_now", "Leaders that no route reached", unreachable);
    metrics.counter("direct_decisions", "Connections over the direct path", directDecisions);
    metrics.counter("tunnel_decisions", "Connections through the proxy", tunnelDecisions);
    metrics.counter(
        "unreached_decisions", "Connection attempts that failed on every route", failedDecisions);
    String latest = turns.isEmpty() ? "" : turns.getFirst().line();
    String leaders =
        "leaders: %s direct, %s tunnelled, %s unreachable"
            .formatted(directPeers, tunnelled, unreachable);
    return Row.named("routes")
        .reason(latest)
        .measured(
            leaders
                + roles.entrySet().stream()
                    .map(role -> "; " + role.getKey() + " " + role.getValue())
                    .collect(Collectors.joining()),
            metrics)
        .problem(
            Optional.of(new Problem(Problem.Kind.NO_RESPONSE, latest, ""))
                .filter(_ -> unreachable > 0))
        .offIf(unreachable > 0 && directPeers + tunnelled == 0)
        .toList();
  }
}
