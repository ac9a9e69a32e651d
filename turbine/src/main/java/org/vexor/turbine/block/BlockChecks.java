package org.vexor.turbine.block;

import java.util.Optional;
import org.vexor.solana.crypto.SignatureVerifier;
import org.vexor.solana.transaction.SignatureCheck;

/// What to find out about a block beyond its entries and transactions.
///
/// @param digests whether to compute the SHA-256 digests: about 2 us a shred
/// @param maxPohHashes most hashes of one entry of a Tower block to verify; 0 for no check of their
///   chain, which is millions of hashes a block. That of an Alpenglow block is always checked
/// @param signatures how to check the signatures of transactions one by one, if at all
/// @param visitor is shown each transaction, if anybody wants to see them
/// @param verifier checks the signatures of a batch of entries together, in place of `signatures`
public record BlockChecks(
    boolean digests,
    long maxPohHashes,
    Optional<SignatureCheck> signatures,
    Optional<TransactionVisitor> visitor,
    Optional<SignatureVerifier> verifier) {
  /// Entries and transactions only.
  public static final BlockChecks NONE =
      new BlockChecks(false, 0, Optional.empty(), Optional.empty());

  /// Refuses a negative limit.
  public BlockChecks {
    if (maxPohHashes < 0) {
      throw new IllegalArgumentException(
          "invalid maxPohHashes " + maxPohHashes + "; use 0 to disable PoH verification");
    }
  }

  /// Signatures are checked one by one, if at all.
  public BlockChecks(
      boolean digests,
      long maxPohHashes,
      Optional<SignatureCheck> signatures,
      Optional<TransactionVisitor> visitor) {
    this(digests, maxPohHashes, signatures, visitor, Optional.empty());
  }

  /// Nobody is shown the transactions.
  public BlockChecks(boolean digests, long maxPohHashes, Optional<SignatureCheck> signatures) {
    this(digests, maxPohHashes, signatures, Optional.empty());
  }

  /// The same, and the transactions shown.
  public BlockChecks withVisitor(TransactionVisitor shown) {
    return new BlockChecks(digests, maxPohHashes, signatures, Optional.of(shown), verifier);
  }

  /// The same, and the signatures of transactions checked, as many at once as the verifier can.
  ///
  /// @param by owned by the assembler's thread from then on
  public BlockChecks withSignatures(SignatureVerifier by) {
    return new BlockChecks(digests, maxPohHashes, Optional.empty(), visitor, Optional.of(by));
  }
}
