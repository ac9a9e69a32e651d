package org.vexor.serve.stream.geyser;

import java.util.Optional;
import java.util.function.LongFunction;

/// Reports whether the node can verify finality, for which it needs the validator set of each slot.
/// Thread-safe.
///
/// @param isConfigured whether this node is configured with an RPC endpoint or a file that supplies
///   validator sets
/// @param failures returns why a slot cannot be finalized; empty if it can, or if its validator set
///   is still expected to arrive
public record FinalitySource(boolean isConfigured, LongFunction<Optional<String>> failures) {
  /// Returns the result of `failures` for `slot`; always empty if no source of validator sets is
  /// configured.
  Optional<String> failure(long slot) {
    return isConfigured ? failures.apply(slot) : Optional.empty();
  }

  /// Whether `slot` is expected to be finalized.
  public boolean canVerify(long slot) {
    return isConfigured && failure(slot).isEmpty();
  }
}
