package org.vexor.serve.stream.geyser;

import java.util.Optional;
import java.util.function.LongFunction;

/// Reports whether the node can verify finality, for which it needs the validator set of each slot.
/// Thread-safe.
///
/// @param isConfigured whether the node has an RPC node or a file that supplies validator sets
/// @param failures returns why the validator set of a slot is unavailable; empty if it is known or
///   still expected to arrive
public record FinalitySource(boolean isConfigured, LongFunction<Optional<String>> failures) {
  Optional<String> failure(long slot) {
    return isConfigured ? failures.apply(slot) : Optional.empty();
  }
}
