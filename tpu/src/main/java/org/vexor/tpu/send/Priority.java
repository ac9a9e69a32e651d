package org.vexor.tpu.send;

/// The order in which queued transactions are sent when a leader limits the rate.
public enum Priority {
  /// For votes, and other transactions that are worthless when late.
  HIGH,
  NORMAL,

  /// For transactions that can wait.
  LOW
}
