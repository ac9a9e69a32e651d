package org.vexor.quic.path;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/// Which route reached a peer, and why it was chosen.
///
/// @param route the name of the chosen route, or empty if none worked
/// @param attempts the attempts, in order of completion
public record RouteDecision(
    InetSocketAddress remote,
    RoutePolicy policy,
    Optional<String> route,
    Reason reason,
    List<RouteAttempt> attempts) {
  public RouteDecision {
    attempts = List.copyOf(attempts);
  }

  /// Why a route was chosen, or why none was.
  public enum Reason {
    /// The policy allows only this route.
    POLICY,

    /// The direct route is preferred, and worked.
    DIRECT_PREFERRED,

    /// The direct route was tried and failed.
    DIRECT_FAILED,

    /// The direct route to this peer failed recently, and was skipped.
    DIRECT_FAILED_RECENTLY,

    /// The direct route was skipped, because it failed for the last few connections while the
    /// tunnel worked.
    DIRECT_DOWN,

    /// The direct route worked again while the tunnel was in use.
    DIRECT_AGAIN,

    /// Under [RoutePolicy#RACE], this route connected first.
    WON_RACE,

    /// No tunnel is available, and the direct route either failed or is not allowed by the policy.
    NO_TUNNEL,

    /// Every route that was tried failed.
    NOTHING_CAME_THROUGH
  }

  /// Returns a one-line description.
  @Override
  public String toString() {
    var line = new StringBuilder();
    line.append(remote).append(": ").append(route.orElse("unreachable")).append(", ");
    line.append(reason).append(" (policy ").append(policy).append(")");
    for (RouteAttempt attempt : attempts) {
      line.append("; ").append(attempt.route()).append(' ').append(attempt.outcome());
      line.append(" after ").append(attempt.took().toMillis()).append(" ms");
      line.append(attempt.detail().isEmpty() ? "" : ", " + attempt.detail());
    }
    return line.toString();
  }
}
