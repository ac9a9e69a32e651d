package org.vexor.tpu.landing;

import java.util.List;
import org.vexor.tpu.leader.FanOut;

/// By what rules a client sends and waits.
///
/// @param fanOut how many leaders get each transaction
/// @param strictKeys whether a leader must show its identity's key: those that run Firedancer show
///   a random one, and get nothing then
/// @param commitment to what block the cluster must have agreed before a transaction counts as
///   landed: `processed`, `confirmed` or `finalized`
public record LandingRules(FanOut fanOut, boolean strictKeys, String commitment) {
  private static final List<String> COMMITMENTS = List.of("processed", "confirmed", "finalized");

  /// Two leaders with any keys; landed is what two thirds of the stake voted for.
  public static final LandingRules DEFAULT = new LandingRules(FanOut.DEFAULT, false, "confirmed");

  /// @throws IllegalArgumentException when there is no such commitment
  public LandingRules {
    if (!COMMITMENTS.contains(commitment)) {
      throw new IllegalArgumentException(
          "invalid commitment '" + commitment + "'; use one of " + String.join(", ", COMMITMENTS));
    }
  }

  public LandingRules withFanOut(FanOut other) {
    return new LandingRules(other, strictKeys, commitment);
  }

  /// Whether a node's word on a block is what these rules wait for.
  boolean isEnough(String reached) {
    return COMMITMENTS.indexOf(reached) >= COMMITMENTS.indexOf(commitment);
  }
}
