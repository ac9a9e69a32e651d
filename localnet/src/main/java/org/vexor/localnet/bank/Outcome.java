package org.vexor.localnet.bank;

import java.util.Optional;

/// The result of executing a transaction.
///
/// @param isCharged whether its fee was paid, so that it can be included in a block
/// @param error the `err` field of its status, as JSON; empty on success
public record Outcome(boolean isCharged, Optional<String> error) {
  static final Outcome SUCCESS = new Outcome(true, Optional.empty());

  /// The transaction cannot be included in a block.
  static Outcome refused(String error) {
    return new Outcome(false, Optional.of(error));
  }

  /// The transaction is included, but has no effect except for its fee.
  static Outcome failed(String error) {
    return new Outcome(true, Optional.of(error));
  }
}
