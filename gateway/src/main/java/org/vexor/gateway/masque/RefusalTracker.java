package org.vexor.gateway.masque;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.vexor.masque.client.ClientTimeouts;
import org.vexor.masque.client.TunnelState;
import org.vexor.masque.uri.UdpTarget;

/// Remembers the refusals and losses of the users' tunnels. Thread-safe.
public final class RefusalTracker {
  /// How long a failure is current, if the application has to retry.
  private static final long RECENT_NS = TimeUnit.SECONDS.toNanos(5);

  /// How long the refusal of a UDP tunnel is current: the client retries within this time.
  private static final long RETRY_NS =
      ClientTimeouts.DEFAULT.maxRefusalBackoff().plusSeconds(1).toNanos();

  private final LongSupplier clockNs;
  private Optional<Refusal> last = Optional.empty();
  private List<UdpTarget> fixedTargets = List.of();
  private final Map<UdpTarget, Refusal> failures = new HashMap<>();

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
