package org.vexor.quic.cache;

import java.time.Duration;
import org.vexor.quic.CloseReason;

/// Determines the minimum backoff before a [ConnectionCache] reconnects, depending on why the
/// connection closed. The cache's exponential backoff applies if it is longer.
@FunctionalInterface
public interface ReconnectPolicy {
  /// The default rule, which sets no minimum, so that only the exponential backoff applies.
  ReconnectPolicy USUAL = _ -> Duration.ZERO;

  /// Returns the minimum backoff after a connection has closed for this reason.
  Duration atLeast(CloseReason reason);
}
