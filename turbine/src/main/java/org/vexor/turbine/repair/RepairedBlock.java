package org.vexor.turbine.repair;

import java.util.List;
import org.vexor.solana.certificate.BlockRef;

/// A block that was fetched by its id.
///
/// @param shreds all data shreds in order; proved to belong to the id, but their signatures are not
///   verified
public record RepairedBlock(BlockRef block, List<byte[]> shreds) {
  public RepairedBlock {
    shreds = List.copyOf(shreds);
  }
}
