package org.vexor.solana.certificate;

import java.util.List;
import org.apiguardian.api.API;

/// A finalized block with its proof. Its ancestors are finalized too.
///
/// @param isFast whether it took one round of votes rather than two
/// @param stake the stake of the finalizing certificate, in lamports
/// @param totalStake the stake of the whole validator set
/// @param proof the fast-finalize certificate, or the finalize and notarize certificates
@API(status = API.Status.STABLE)
public record Finality(
    BlockRef block, boolean isFast, long stake, long totalStake, List<Certificate> proof) {
  public Finality {
    proof = List.copyOf(proof);
  }
}
