package org.vexor.gossip.table;

import org.apiguardian.api.API;

/// How a value was received, which determines the admission rules.
@API(status = API.Status.INTERNAL)
public enum Route {
  /// In a push message; the wallclock must be recent.
  PUSH,
  /// In a pull response; the value may be old.
  PULL_RESPONSE,
  /// As the requester's contact info in a pull request; the wallclock must be recent.
  PULL_REQUEST
}
