package org.vexor.turbine.tvu;

import java.util.Locale;

/// Why a sound shred was dropped unverified. Turbine sends each shred's set with as much redundancy
/// again, and repair asks for what is still missing.
public enum ShedReason {
  /// Verification does not keep up.
  VERIFY_QUEUE_FULL,
  /// The engine had no frame that could wait.
  NO_FRAME_TO_SPARE,
  /// Invalid shreds had used up the signature checks, and no other shred proved its FEC set.
  SIGNATURE_BUDGET;

  /// Its name in counts: `verify_queue_full`.
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
