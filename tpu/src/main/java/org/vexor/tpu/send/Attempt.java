package org.vexor.tpu.send;

/// One attempt to send a transaction to one target.
///
/// @param queuedNs when it was queued
/// @param connections how many connections have closed while it was in flight
record Attempt(Pending pending, TpuTarget target, long queuedNs, int connections) {
  /// This attempt, queued again after its connection closed.
  Attempt retry(long nowNs) {
    return new Attempt(pending, target, nowNs, connections + 1);
  }
}
