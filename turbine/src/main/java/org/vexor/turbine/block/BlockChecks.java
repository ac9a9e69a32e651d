package org.vexor.turbine.block;

import java.util.Optional;
import org.vexor.solana.crypto.Ed25519Verifier;
import org.vexor.solana.crypto.SignatureVerifier;
import org.vexor.solana.transaction.SignatureCheck;

/// The optional checks and computations for each block.
///
/// @param digests whether to compute SHA-256 digests, which costs about 2 µs per shred
/// @param maxPohHashes the maximum number of proof-of-history (PoH) hashes to verify per entry of a
///   block made under Tower consensus; 0 disables this check, which costs millions of hashes per
///   block. Blocks made under Alpenglow consensus are always checked
/// @param signatures if present, verifies transaction signatures one at a time
/// @param visitor if present, receives each transaction
/// @param verifier if present, verifies all transaction signatures of an entry batch together, and
///   `signatures` is ignored
public record BlockChecks(
    boolean digests,
    long maxPohHashes,
    Optional<SignatureCheck> signatures,
    Optional<TransactionVisitor> visitor,
    Optional<SignatureVerifier> verifier) {
  /// No optional checks.
  public static final BlockChecks NONE =
      new BlockChecks(false, 0, Optional.empty(), Optional.empty(), Optional.empty());

  /// The hashes that are verified for one entry of a capture: 16 ticks of 62,500 hashes. The limit
  /// keeps the time proportional to the size of the file.
  private static final long MAX_HASHES_PER_ENTRY = 1_000_000;

  /// Returns checks for one thread that compute the digests, and verify proof of history and the
  /// transaction signatures.
  public static BlockChecks all() {
    return new BlockChecks(true, MAX_HASHES_PER_ENTRY, Optional.empty())
        .withSignatures(new Ed25519Verifier());
  }

  /// Rejects a negative `maxPohHashes`.
  public BlockChecks {
    if (maxPohHashes < 0) {
      throw new IllegalArgumentException(
          "invalid maxPohHashes " + maxPohHashes + "; use 0 to disable PoH verification");
    }
  }

  /// Creates checks without a visitor or a batch verifier.
  public BlockChecks(boolean digests, long maxPohHashes, Optional<SignatureCheck> signatures) {
    this(digests, maxPohHashes, signatures, Optional.empty(), Optional.empty());
  }

  /// Returns a copy that verifies transaction signatures in batches.
  ///
  /// @param batchVerifier the verifier; from now on only the assembler's thread may use it
  public BlockChecks withSignatures(SignatureVerifier batchVerifier) {
    return new BlockChecks(
        digests, maxPohHashes, Optional.empty(), visitor, Optional.of(batchVerifier));
  }
}
