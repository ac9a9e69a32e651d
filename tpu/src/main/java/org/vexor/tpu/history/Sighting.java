package org.vexor.tpu.history;

import java.util.Optional;

/// The inclusion of a transaction in a block.
///
/// @param slot of the block
/// @param via the source of this information
/// @param atNs when it became known
/// @param error the execution error as JSON. Only an RPC node reports one, so its absence means
///   success only once the transaction has a commitment
public record Sighting(long slot, Via via, long atNs, Optional<String> error) {
  /// The source of a sighting.
  public enum Via {
    /// A block that this node received and verified.
    TURBINE,
    /// An RPC node.
    RPC
  }
}
