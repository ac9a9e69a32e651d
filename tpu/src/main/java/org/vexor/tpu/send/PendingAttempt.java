package org.vexor.tpu.send;

/// One attempt to send a transaction to one target leader.
///
/// @param pending the state of the transaction
/// @param bytes the transaction's wire bytes when the attempt began
/// @param isRetry whether the transaction's first round has already started
/// @param queuedNs when the attempt was queued
/// @param closedConnections how many connections have closed while the attempt was in flight
@SuppressWarnings("ArrayRecordComponent") // Attempts are compared only to find the same instance.
record PendingAttempt(
    PendingTransaction pending,
    TpuTarget target,
    byte[] bytes,
    boolean isRetry,
    long queuedNs,
    int closedConnections) {
  Origin origin() {
    return pending.origin();
  }

  /// Returns a copy of this attempt, to be queued again after its connection closed.
  PendingAttempt retry(long nowNs) {
    return new PendingAttempt(pending, target, bytes, isRetry, nowNs, closedConnections + 1);
  }

  /// Hashes only the transaction, of which a target's queue holds few attempts.
  @Override
  public int hashCode() {
    return pending.hashCode();
  }
}
