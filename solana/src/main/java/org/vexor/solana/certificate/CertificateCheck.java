package org.vexor.solana.certificate;

import org.apiguardian.api.API;

/// The result of verifying a certificate.
///
/// @param stake the signers' stake in lamports; 0 if the signer bitmap is invalid
@API(status = API.Status.STABLE)
public record CertificateCheck(Verdict verdict, long stake) {
  /// Whether the certificate is valid, or why not.
  public enum Verdict {
    /// The certificate is valid.
    VALID,

    /// The bitmap has more ranks than the validator set, as for another epoch.
    UNKNOWN_RANK,

    /// It has fallback votes, but its type allows none.
    WRONG_VOTES,

    /// The signers' stake is below the threshold.
    TOO_LITTLE_STAKE,

    /// The signature is invalid for these signers and this shred version.
    FORGED
  }

  /// Returns whether the verdict is [Verdict#VALID].
  public boolean isValid() {
    return verdict == Verdict.VALID;
  }
}
