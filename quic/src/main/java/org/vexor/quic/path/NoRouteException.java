package org.vexor.quic.path;

/// Signals that the peer could not be reached over any route that the [RoutePolicy] allows.
/// [#decision] lists the attempts, and their failures are the suppressed exceptions.
public final class NoRouteException extends RuntimeException {
  private final transient RouteDecision decision;

  NoRouteException(RouteDecision decision) {
    super(decision.toString());
    this.decision = decision;
  }

  public RouteDecision decision() {
    return decision;
  }
}
