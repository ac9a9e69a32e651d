package org.vexor.solana.certificate;

import org.apiguardian.api.API;
import org.vexor.solana.Hash;

/// Identifies one of the possibly several blocks of a slot.
///
/// @param id the block id: a Merkle root over the block's shreds and its parent
@API(status = API.Status.STABLE)
public record BlockRef(long slot, Hash id) {
  @Override
  public String toString() {
    return slot + " " + id;
  }
}
