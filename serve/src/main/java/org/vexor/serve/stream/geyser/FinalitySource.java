package org.vexor.serve.stream.geyser;

import java.util.Optional;
import java.util.function.LongFunction;

/// Whether the node can verify finality. Thread-safe.
///
/// @param isConfigured whether it has an RPC node or a file for validator sets
/// @param failures why the validator set of a slot is unavailable; empty if it is known or expected
public record FinalitySource(boolean isConfigured, LongFunction<Optional<String>> failures) {
  Optional<String> failure(long slot) {
    return isConfigured ? failures.apply(slot) : Optional.empty();
  }
}
