package org.vexor.turbine.tvu;

import java.util.Locale;
import org.apiguardian.api.API;

/// The reason why a well-formed shred was dropped under overload (load shedding). FEC recovery and
/// repair make up for the loss.
@API(status = API.Status.STABLE)
public enum ShedReason {
  /// The verification queue was full.
  VERIFY_QUEUE_FULL,
  /// Unused, since queued shreds hold no receive buffer.
  NO_FRAME_TO_SPARE,
  /// Invalid shreds had used up the rate limit on signature checks, and no other shred of the same
  /// FEC set was verified in time.
  SIGNATURE_BUDGET;

  /// Returns the name used in counters, such as `verify_queue_full`.
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
