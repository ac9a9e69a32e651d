package org.vexor.gateway.masque;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.vexor.base.BoundedMaps;
import org.vexor.masque.client.ClientTimeouts;
import org.vexor.masque.client.TunnelState;
import org.vexor.masque.field.ProxyError;
import org.vexor.masque.field.ProxyStatus;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.runtime.internal.Problem;

/// Remembers the refusals, losses and unanswered requests of the users' tunnels. Thread-safe.
public final class RefusalTracker {
  /// A datagram to this port expects a response, whereas other UDP traffic may be one-way.
  public static final int DNS_PORT = 53;

  /// How long a failure is current, if the application has to retry. It is below the timeout of the
  /// health check, so that a single failure is no alarm.
  private static final long RECENT_NS = TimeUnit.SECONDS.toNanos(11);

  /// How long the refusal of a UDP tunnel is current: the client retries within this time.
  private static final long RETRY_NS =
      ClientTimeouts.DEFAULT.maxRefusalBackoff().plusSeconds(1).toNanos();

  /// If so many hosts or UDP flows get no response while nothing else does, the tunnel has failed.
  private static final int MIN_UNANSWERED = 3;

  private static final Set<String> UNREACHABLE_ERRORS =
      Set.of(
          ProxyError.DESTINATION_IP_UNROUTABLE.token(),
          ProxyError.DNS_TIMEOUT.token(),
          ProxyError.CONNECTION_TIMEOUT.token());

  private final LongSupplier clockNs;
  private Optional<Refusal> last = Optional.empty();
  private List<UdpTarget> fixedTargets = List.of();
  private final Map<UdpTarget, Refusal> failures = new HashMap<>();

  /// The times of the last few unanswered requests since the last success, by host or flow.
  private final Map<String, Long> unansweredNs = BoundedMaps.lru(MIN_UNANSWERED);

  private String unansweredReason = "";
  private boolean hasSucceeded;
  private long flows;

  /// A refusal, or the loss of a tunnel.
  public record Refusal(
      UdpTarget target, String reason, RefusalCause cause, boolean isLoss, long timeNs) {
    /// Whether the credentials were rejected, which affects all tunnels.
    boolean affectsAll() {
      return cause == RefusalCause.CREDENTIALS;
    }
  }

  /// @param clockNs monotonic nanoseconds
  public RefusalTracker(LongSupplier clockNs) {
    this.clockNs = clockNs;
  }

  /// Declares that all tunnels lead to these UDP targets.
  public synchronized void setFixedTargets(List<UdpTarget> targets) {
    fixedTargets = List.copyOf(targets);
  }

  /// Records a tunnel's new state.
  public synchronized void state(UdpTarget target, TunnelState state) {
    switch (state) {
      case TunnelState.Refused refused -> {
        RefusalCause cause = RefusalCause.of(refused.status(), refused.proxyStatus());
        if (cause == RefusalCause.CREDENTIALS && !RefusalCause.isAuthentication(refused.status())) {
          cause = RefusalCause.OTHER; // the proxy may deny only this transport
        }
        last =
            Optional.of(new Refusal(target, refused.reason(), cause, false, clockNs.getAsLong()));
        record(last.get());
      }
      case TunnelState.Lost lost ->
          record(
              new Refusal(
                  target, lost.reason(), RefusalCause.DESTINATION, true, clockNs.getAsLong()));
      case TunnelState.Open _ -> {
        last = last.filter(each -> !each.affectsAll() && !each.target().equals(target));
        // A loss stays, since a tunnel to a closed port opens before each loss.
        failures.computeIfPresent(target, (_, failure) -> failure.isLoss() ? failure : null);
      }
      case TunnelState.Opening _, TunnelState.Closed _ -> {
        // These states contain no response of the proxy.
      }
    }
  }

  /// Records that a UDP flow has opened, and has no response so far.
  public synchronized void onNewFlow(UdpTarget target) {
    if (target.port() == DNS_PORT || (hasSucceeded && fixedTargets.size() == 1)) {
      unanswered("flow " + flows++, "no response from " + target);
    }
  }

  /// Records the proxy's response to the request of a TCP tunnel to `HOST:PORT`.
  public synchronized void tcpResponse(String target, ResponseHead response) {
    if (!response.isSuccess()
        && response.proxyStatus().stream().anyMatch(RefusalTracker::isUnreachable)) {
      unanswered(
          target.substring(0, Math.max(0, target.lastIndexOf(':'))),
          new TunnelState.Refused(response.status(), response.proxyStatus()).reason());
    }
  }

  /// Records a request that has no response so far.
  ///
  /// @param key identifies the destination host or the flow
  public synchronized void unanswered(String key, String reason) {
    unansweredNs.put(key, clockNs.getAsLong());
    unansweredReason = reason;
  }

  /// Records that a destination has responded.
  public synchronized void trafficSucceeded() {
    hasSucceeded = true;
    unansweredNs.clear();
  }

  /// Whether the proxy got no response at all, from the destination or from a name server.
  private static boolean isUnreachable(ProxyStatus status) {
    String error = status.error().orElse("");
    return UNREACHABLE_ERRORS.contains(error)
        || (error.equals(ProxyError.DNS_ERROR.token()) && status.rcode().isEmpty());
  }

  /// A current failure of several requests, without a success in between.
  public synchronized Optional<Problem> egressFailure() {
    long nowNs = clockNs.getAsLong();
    unansweredNs.values().removeIf(timeNs -> nowNs - timeNs > RECENT_NS);
    return unansweredNs.size() >= MIN_UNANSWERED
        ? Optional.of(
            new Problem(
                "no destination responds: " + unansweredReason,
                "check the destinations, and the routes, NAT, firewall and DNS of the proxy's host"))
        : Optional.empty();
  }

  private void record(Refusal failure) {
    if (fixedTargets.contains(failure.target())) {
      failures.put(failure.target(), failure);
    }
  }

  /// The last refusal, until an opened tunnel shows that it no longer applies.
  synchronized Optional<Refusal> last() {
    return last;
  }

  /// A current failure that leaves no working tunnel: of the credentials, or of every fixed target.
  public synchronized Optional<Refusal> totalFailure() {
    long nowNs = clockNs.getAsLong();
    failures
        .values()
        .removeIf(each -> nowNs - each.timeNs() > (each.isLoss() ? RECENT_NS : RETRY_NS));
    return !failures.isEmpty() && failures.keySet().containsAll(fixedTargets)
        ? Optional.ofNullable(failures.get(fixedTargets.getFirst()))
        : last.filter(each -> each.affectsAll() && nowNs - each.timeNs() <= RECENT_NS);
  }
}
