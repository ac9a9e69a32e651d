package org.vexor.runtime.cluster;

import java.time.Duration;
import java.util.Optional;

/// Diagnoses a wrong wall clock. Gossip peers ignore a node whose clock is 15 s off.
public final class ClockSkew {
  /// The remedy to show to the operator.
  public static final String FIX = "synchronize the clock with NTP (timedatectl set-ntp true)";

  private static final Duration TOLERANCE = Duration.ofSeconds(5);

  private ClockSkew() {}

  /// Describes an offset from the RPC node's clock; empty if it is harmless.
  ///
  /// @param offset positive if the local clock is ahead
  public static Optional<String> describe(Duration offset) {
    return offset.abs().compareTo(TOLERANCE) < 0
        ? Optional.empty()
        : Optional.of(
            "this host's clock is %d s %s the RPC node's; gossip tolerates at most 15 s"
                .formatted(
                    offset.abs().plusMillis(500).toSeconds(),
                    offset.isNegative() ? "behind" : "ahead of"));
  }

  /// Describes a step of the wall clock that no peer's timestamp has confirmed.
  ///
  /// @param step negative if backward
  static String describeStep(Duration step) {
    return "this host's clock stepped %d s %s, and no peer's timestamp has agreed with it since"
        .formatted(
            step.abs().plusMillis(500).toSeconds(), step.isNegative() ? "backward" : "forward");
  }
}
