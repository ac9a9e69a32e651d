package org.vexor.tpu.send;

/// One attempt to send a transaction to one target leader.
///
/// @param pending the state of the transaction
/// @param bytes the transaction's wire bytes when the attempt began
/// @param queuedNs when the attempt was queued
/// @param closedConnections how many connections have closed while the attempt was in flight
@SuppressWarnings("ArrayRecordComponent") // Attempts are compared only to find the same instance.
record Attempt(
    PendingTransaction pending,
    TpuTarget target,
    byte[] bytes,
    long queuedNs,
    int closedConnections) {
  /// Returns a copy of this attempt, to be queued again after its connection closed.
  Attempt retry(long nowNs) {
    return new Attempt(pending, target, bytes, nowNs, closedConnections + 1);
  }
}
