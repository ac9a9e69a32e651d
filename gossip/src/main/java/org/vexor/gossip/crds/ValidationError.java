package org.vexor.gossip.crds;

/// Records the first validation error of a value that is otherwise well-formed.
final class ValidationError {
  private GossipRefusal reason = GossipRefusal.NONE;

  void clear() {
    reason = GossipRefusal.NONE;
  }

  void set(GossipRefusal newReason) {
    if (reason == GossipRefusal.NONE) {
      reason = newReason;
    }
  }

  GossipRefusal reason() {
    return reason;
  }
}
