package org.vexor.turbine.tvu;

import java.util.Locale;

/// The reason why a well-formed shred was dropped before verification. FEC recovery and repair make
/// up for the loss.
public enum ShedReason {
  /// The verification queue was full.
  VERIFY_QUEUE_FULL,
  /// The engine had no spare frame to retain the shred in.
  NO_FRAME_TO_SPARE,
  /// Invalid shreds had exhausted the signature verification budget, and no other shred verified
  /// its FEC set.
  SIGNATURE_BUDGET;

  /// Returns the name used in counters, such as `verify_queue_full`.
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
