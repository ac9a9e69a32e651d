package org.vexor.gateway.masque;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.vexor.base.BoundedMaps;
import org.vexor.masque.client.ClientTimeouts;
import org.vexor.masque.client.TunnelState;
import org.vexor.masque.field.ProxyError;
import org.vexor.masque.field.ProxyStatus;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.runtime.health.JobHealth;
import org.vexor.runtime.health.Problem;

/// Judges the requests of a client's users. If most are refused, the client is degraded. While they
/// get no response from their destinations, a successful probe proves nothing. Thread-safe.
public final class RequestHealth {
  /// A datagram to this port expects a response, whereas other UDP traffic may be one-way.
  public static final int DNS_PORT = 53;

  /// How long a failure is current, if the application has to retry. It is below the timeout of the
  /// health check, so that a single failure is no alarm.
  private static final long RECENT_NS = TimeUnit.SECONDS.toNanos(11);

  /// How long a refusal is current: the client retries a UDP tunnel within this time.
  private static final long RETRY_NS =
      ClientTimeouts.DEFAULT.maxRefusalBackoff().plusSeconds(1).toNanos();

  /// So many flows without a response are a failure, if nothing else responds.
  private static final int MIN_UNANSWERED = 3;

  private static final Set<String> UNREACHABLE_ERRORS =
      Set.of(
          ProxyError.DESTINATION_IP_UNROUTABLE.token(),
          ProxyError.DNS_TIMEOUT.token(),
          ProxyError.CONNECTION_TIMEOUT.token());

  private final LongSupplier clockNs;
  private final JobHealth job;
  private Set<String> fixedTargets = Set.of();
  private Optional<Refusal> lastRefusal = Optional.empty();

  /// The times of the last few unanswered flows since the last success.
  private final Map<String, Long> unansweredNs = BoundedMaps.lru(MIN_UNANSWERED);

  /// Why a destination did not respond since the last success; empty if there is no such failure.
  private String failure = "";

  private long failureNs;
  private boolean hasSucceeded;
  private long flows;

  /// @param target `HOST:PORT`
  record Refusal(String target, String reason, RefusalCause cause, long timeNs) {}

  /// @param clockNs monotonic nanoseconds
  public RequestHealth(LongSupplier clockNs) {
    this.clockNs = clockNs;
    job = new JobHealth("", clockNs);
  }

  /// Declares that all tunnels lead to these UDP targets.
  public synchronized void setFixedTargets(List<UdpTarget> targets) {
    fixedTargets = targets.stream().map(UdpTarget::toString).collect(Collectors.toSet());
  }

  /// Records the new state of a UDP tunnel.
  public synchronized void onState(UdpTarget target, TunnelState state) {
    switch (state) {
      case TunnelState.Refused refused -> onRefused(target.toString(), refused);
      // The proxy ends a tunnel whose target's port is closed.
      case TunnelState.Lost lost when fixedTargets.contains(target.toString()) ->
          onFailure(target + ": " + lost.reason());
      case TunnelState.Open _ -> onGranted(target.toString());
      default -> {}
    }
  }

  /// Records the proxy's response to the request of a TCP tunnel to `HOST:PORT`.
  public synchronized void onTcpResponse(String target, ResponseHead response) {
    if (response.isSuccess()) {
      onGranted(target);
    } else {
      onRefused(target, new TunnelState.Refused(response.status(), response.proxyStatus()));
    }
  }

  private void onGranted(String target) {
    job.succeeded();
    lastRefusal = lastRefusal.filter(refusal -> !refusal.target().equals(target));
  }

  private void onRefused(String target, TunnelState.Refused refused) {
    if (lastRefusal.filter(this::isCurrent).isEmpty()) {
      job.probeSucceededAt(clockNs.getAsLong()); // nothing has failed until now
    }
    job.failed();
    RefusalCause cause = RefusalCause.of(refused.status(), refused.proxyStatus());
    lastRefusal = Optional.of(new Refusal(target, refused.reason(), cause, clockNs.getAsLong()));
    if (refused.proxyStatus().stream().anyMatch(RequestHealth::isUnreachable)) {
      onFailure(target + ": " + refused.reason());
    }
  }

  /// Whether the proxy got no response at all, from the destination or from a name server.
  private static boolean isUnreachable(ProxyStatus status) {
    String error = status.error().orElse("");
    return UNREACHABLE_ERRORS.contains(error)
        || (error.equals(ProxyError.DNS_ERROR.token()) && status.rcode().isEmpty());
  }

  /// Records that a UDP flow has opened, and has no response so far.
  public synchronized void onNewFlow(UdpTarget target) {
    if (target.port() == DNS_PORT || (hasSucceeded && fixedTargets.size() == 1)) {
      onUnanswered("flow " + flows++, "no response from " + target);
    }
  }

  /// Records a flow that has no response so far.
  public synchronized void onUnanswered(String flow, String reason) {
    long nowNs = clockNs.getAsLong();
    unansweredNs.put(flow, nowNs);
    unansweredNs.values().removeIf(timeNs -> nowNs - timeNs > RECENT_NS);
    if (unansweredNs.size() >= MIN_UNANSWERED) {
      onFailure(reason);
    }
  }

  private void onFailure(String reason) {
    failure = reason;
    failureNs = clockNs.getAsLong();
  }

  /// Records that a destination has responded.
  public synchronized void onTraffic() {
    hasSucceeded = true;
    failure = "";
    unansweredNs.clear();
    job.succeeded();
  }

  /// A recent failure to reach a destination, with no response from any since.
  public synchronized Optional<Problem> egressFailure() {
    return failure.isEmpty() || clockNs.getAsLong() - failureNs > RECENT_NS
        ? Optional.empty()
        : Optional.of(
            new Problem(
                "no destination responds: " + failure,
                "check the destinations, and the routes, NAT, firewall and DNS of the proxy's host"));
  }

  /// The latest refusal, if it concerns a fixed target or most requests are refused.
  synchronized Optional<Refusal> refusal() {
    return lastRefusal
        .filter(this::isCurrent)
        .filter(refusal -> fixedTargets.contains(refusal.target()) || !job.isWorking());
  }

  private boolean isCurrent(Refusal refusal) {
    return clockNs.getAsLong() - refusal.timeNs() <= RETRY_NS;
  }
}
