package org.vexor.tpu.send;

/// One attempt to send a transaction to one target leader.
///
/// @param pending the state of the transaction
/// @param queuedNs when the attempt was queued
/// @param closedConnections how many connections have closed while the attempt was in flight
record Attempt(PendingTransaction pending, TpuTarget target, long queuedNs, int closedConnections) {
  /// Returns a copy of this attempt, to be queued again after its connection closed.
  Attempt retry(long nowNs) {
    return new Attempt(pending, target, nowNs, closedConnections + 1);
  }
}
