package org.vexor.tpu.send;

import org.apiguardian.api.API;

/// The order in which queued transactions are sent when a leader limits the rate.
@API(status = API.Status.MAINTAINED)
public enum Priority {
  /// For votes, and other transactions that are worthless when late.
  HIGH,
  NORMAL,

  /// For transactions that can wait.
  LOW
}
