package org.vexor.solana.certificate;

import org.vexor.solana.Pubkey;
import org.vexor.solana.bls.BlsPublicKey;

/// One who votes in an epoch.
///
/// @param identity of its node
/// @param stake in lamports, above 0
public record RankedValidator(Pubkey voteAccount, Pubkey identity, BlsPublicKey key, long stake) {
  /// @throws IllegalArgumentException when there is no stake
  public RankedValidator {
    if (stake <= 0) {
      throw new IllegalArgumentException(
          "vote account " + voteAccount + " has invalid stake " + stake);
    }
  }
}
