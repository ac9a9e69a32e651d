package org.vexor.serve.stream.geyser;

import java.util.Optional;
import java.util.function.LongFunction;

/// Reports whether the node can verify finality, for which it needs the validator set of each slot.
/// Thread-safe.
///
/// @param isConfigured whether this node is configured with an RPC endpoint or a file that supplies
///   validator sets
/// @param failures returns, for a slot, why its validator set is unavailable; empty if the set is
///   known or still expected to arrive
public record FinalitySource(boolean isConfigured, LongFunction<Optional<String>> failures) {
  /// Returns the result of `failures` for `slot`; always empty if no source of validator sets is
  /// configured.
  Optional<String> failure(long slot) {
    return isConfigured ? failures.apply(slot) : Optional.empty();
  }

  /// Whether the validator set of `slot` is known or still expected to arrive.
  public boolean canVerify(long slot) {
    return isConfigured && failure(slot).isEmpty();
  }
}
