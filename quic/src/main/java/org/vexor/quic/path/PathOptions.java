package org.vexor.quic.path;

import java.time.Duration;

/// The timeouts of route selection.
///
/// @param headStart the direct route's head start in a race
/// @param directTimeout the timeout of a direct attempt when a tunnel is available as a fallback
/// @param failureMemory how long the direct route to a peer is skipped after it failed
/// @param returnInterval how often the direct route is retried beside a tunnelled connection
/// @param rememberedPeers the maximum number of peers for which failures and retries are recorded
public record PathOptions(
    Duration headStart,
    Duration directTimeout,
    Duration failureMemory,
    Duration returnInterval,
    int rememberedPeers) {
  /// The head start is from RFC 8305 §5. The direct timeout allows for one lost packet.
  public static final PathOptions DEFAULT =
      new PathOptions(
          Duration.ofMillis(250),
          Duration.ofSeconds(2),
          Duration.ofMinutes(1),
          Duration.ofSeconds(5),
          10_000);
}
