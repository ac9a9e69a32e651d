package org.vexor.masque.proxy.tunnel;

import org.apiguardian.api.API;

/// Receives a record of each completed request. It is called on event loops, so an implementation
/// must drop records rather than block.
@FunctionalInterface
@API(status = API.Status.STABLE)
public interface AccessLog {
  /// Discards all records.
  AccessLog NONE = _ -> {};

  /// Called once for each request, when it has been refused or its tunnel has ended.
  void ended(TunnelRecord record);
}
