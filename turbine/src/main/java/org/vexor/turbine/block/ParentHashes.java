package org.vexor.turbine.block;

import java.util.Optional;
import org.vexor.solana.Hash;

/// Supplies the hash of a parent block's last entry, at which the proof-of-history chain of its
/// child starts.
@FunctionalInterface
interface ParentHashes {
  /// Returns the hash of the last entry of the given block. Returns empty if the hash is unknown,
  /// or if the block that was assembled for `slot` has another ID.
  Optional<Hash> lastHash(long slot, Hash blockId);
}
