package org.vexor.turbine.repair;

import java.util.List;
import org.vexor.solana.certificate.BlockRef;

/// A block that was fetched from repair peers by its block ID.
///
/// @param shreds all data shreds in index order. Merkle proofs have shown that they belong to that
///   block ID, but their leader signatures have not been verified
public record RepairedBlock(BlockRef block, List<byte[]> shreds) {
  public RepairedBlock {
    shreds = List.copyOf(shreds);
  }
}
