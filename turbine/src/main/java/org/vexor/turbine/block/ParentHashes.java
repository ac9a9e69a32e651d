package org.vexor.turbine.block;

import java.util.Optional;
import org.vexor.solana.Hash;

/// Supplies the last entry hashes of earlier blocks.
@FunctionalInterface
interface ParentHashes {
  /// Returns the hash of a block's last entry, or empty if it is unknown or the slot finished as
  /// another block.
  Optional<Hash> lastHash(long slot, Hash blockId);
}
