package org.vexor.quic.path;

/// Signals that the peer could not be reached over any route that the [RoutePolicy] allows.
/// [#decision] lists the attempts.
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
