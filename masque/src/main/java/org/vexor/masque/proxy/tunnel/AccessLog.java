package org.vexor.masque.proxy.tunnel;

/// Receives a record of each completed request. Called on event loops, so it must drop records
/// rather than block.
@FunctionalInterface
public interface AccessLog {
  /// Discards all records.
  AccessLog NONE = _ -> {};

  void ended(TunnelRecord record);
}
