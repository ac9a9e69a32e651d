package org.vexor.quic.path;

/// Signals that no route allowed by the policy reached the peer. The decision lists the attempts.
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
