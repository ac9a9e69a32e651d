package org.vexor.tpu.history;

import java.util.Optional;
import org.apiguardian.api.API;

/// An observation that a transaction is included in a block.
///
/// @param slot the slot of the block
/// @param via the source of the observation
/// @param atNs when the inclusion became known, in monotonic nanoseconds
/// @param error the execution error as JSON. Only an RPC node reports errors, so an empty value
///   means success only once an RPC node has reported a commitment level for the transaction.
@API(status = API.Status.STABLE)
public record Sighting(long slot, Via via, long atNs, Optional<String> error) {
  /// The source of a sighting.
  public enum Via {
    /// A block that this node received over turbine and verified.
    TURBINE,
    /// A signature status from an RPC node.
    RPC
  }
}
