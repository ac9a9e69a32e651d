package org.vexor.gateway.tunnel;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ComponentSource;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.Row;

/// Reports a listener whose limit is costing traffic: refused connections, or UDP flows refused or
/// evicted before their first response. One thread samples; [#status] is thread-safe.
final class LimitMonitor implements ComponentSource {
  private static final int REPORT_SECONDS = 30;
  private static final int CURRENT_SECONDS = 5;
  private static final String ACTION = "raise --tunnels";

  private final Consumer<String> warnings;
  private long refusedBefore;
  private long evictedBefore;
  private int secondsLeft;
  private volatile Optional<Problem> problem = Optional.empty();

  LimitMonitor(Consumer<String> warnings) {
    this.warnings = warnings;
  }

  /// Called once a second with the totals of refused connections and of lost UDP flows.
  void sample(long refused, long evicted) {
    if (refused > refusedBefore || evicted > evictedBefore) {
      String reason =
          refused > refusedBefore
              ? "connection limit reached: %,d connections refused".formatted(refused)
              : "tunnel limit reached: %,d UDP flows refused or evicted early".formatted(evicted);
      if (problem.isEmpty()) {
        warnings.accept(reason + "; " + ACTION);
      }
      problem = Optional.of(new Problem(reason, ACTION));
      secondsLeft = REPORT_SECONDS;
    } else if (secondsLeft > 0 && --secondsLeft == 0) {
      problem = Optional.empty();
    }
    refusedBefore = refused;
    evictedBefore = evicted;
  }

  /// The problem, if the limit has cost traffic in the last few samples. Not thread-safe.
  Optional<Problem> currentProblem() {
    return problem.filter(_ -> secondsLeft > REPORT_SECONDS - CURRENT_SECONDS);
  }

  @Override
  public List<ComponentStatus> status() {
    return Row.ifPresent("Limits", problem);
  }
}
