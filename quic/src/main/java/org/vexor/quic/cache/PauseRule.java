package org.vexor.quic.cache;

import java.time.Duration;
import org.vexor.quic.CloseReason;

/// Gives the minimum backoff after a connection closed for a reason. The exponential backoff
/// applies if it is longer.
@FunctionalInterface
public interface PauseRule {
  /// Uses only the exponential backoff.
  PauseRule USUAL = _ -> Duration.ZERO;

  Duration atLeast(CloseReason reason);
}
