package org.vexor.solana.entry;

import java.util.Optional;
import org.apiguardian.api.API;
import org.vexor.solana.Hash;

/// The finality proof in a block footer, for the highest finalized block that the leader knew.
///
/// @param slot the finalized slot
/// @param blockId the finalized block
/// @param finalized the fast-finalize aggregate or, if `notarized` is present, the finalize
///   aggregate
/// @param notarized the notarize aggregate, if finalization took two rounds
@API(status = API.Status.STABLE)
public record FinalCertificate(
    long slot, Hash blockId, BlsAggregate finalized, Optional<BlsAggregate> notarized) {
  /// Returns whether the block was finalized in one round.
  public boolean isFast() {
    return notarized.isEmpty();
  }
}
