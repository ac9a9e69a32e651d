package org.vexor.runtime.finality;

import java.util.OptionalLong;
import org.vexor.solana.certificate.BlockRef;

/// A finalized block.
///
/// @param parentSlot negative for an unverified block that has not been received
/// @param stake lamports that signed its certificate; 0 if it has no certificate of its own
/// @param totalStake of the validator set; 0 if it has no certificate of its own
/// @param afterNs from its completion here until it was known to be finalized; empty if it
///   completed later
/// @param toldBy the slot whose footer carried the certificate; empty if votor delivered it
public record FinalBlock(
    BlockRef block,
    long parentSlot,
    How how,
    long stake,
    long totalStake,
    OptionalLong afterNs,
    OptionalLong toldBy) {
  /// The evidence of finality.
  public enum How {
    /// A certificate of one round of votes.
    FAST,
    /// Certificates of two rounds of votes.
    SLOW,
    /// A certificate of a descendant.
    ANCESTOR,
    /// Unverified: only a leader's claim, since the validator set is unknown.
    NAMED
  }
}
