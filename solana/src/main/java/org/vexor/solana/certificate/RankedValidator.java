package org.vexor.solana.certificate;

import org.apiguardian.api.API;
import org.vexor.solana.Pubkey;
import org.vexor.solana.bls.BlsPublicKey;

/// A member of an epoch's validator set.
///
/// @param identity its node identity
/// @param stake in lamports; positive
@API(status = API.Status.STABLE)
public record RankedValidator(Pubkey voteAccount, Pubkey identity, BlsPublicKey key, long stake) {
  /// @throws IllegalArgumentException if the stake is not positive
  public RankedValidator {
    if (stake <= 0) {
      throw new IllegalArgumentException(
          "vote account " + voteAccount + " has invalid stake " + stake);
    }
  }
}
