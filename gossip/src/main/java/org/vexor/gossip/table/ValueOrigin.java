package org.vexor.gossip.table;

/// How a value was received, which determines the admission rules.
public enum ValueOrigin {
  /// In a push message; the wallclock must be recent.
  PUSH,
  /// In a pull response; the value may be old.
  PULL_RESPONSE,
  /// As the requester's contact info in a pull request; the wallclock must be recent.
  PULL_REQUEST
}
