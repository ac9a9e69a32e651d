package org.vexor.turbine.block;

import org.vexor.solana.Hash;
import org.vexor.solana.entry.PohVerdict;
import org.vexor.solana.entry.PohVerifier;
import org.vexor.turbine.block.BlockSummary.Content;

/// The first entry of a block that was decoded before the hash of its parent's last entry was
/// known. That is the only part of a block's checks that depends on another block.
///
/// @param mixin the root of the entry's signatures
/// @param maxHashes the limit on `numHashes`
/// @param otherEntries the result for the rest of the block
record PohLink(
    long numHashes, Hash hash, boolean isTick, Hash mixin, long maxHashes, PohResult otherEntries) {
  PohLink withOtherEntries(PohResult result) {
    return new PohLink(numHashes, hash, isTick, mixin, maxHashes, result);
  }

  /// Verifies the entry, and returns the block's `content` with the final result.
  Content verify(Hash parentLastHash, Content content) {
    var verifier = new PohVerifier(maxHashes);
    verifier.start(parentLastHash);
    boolean isValid =
        verifier.verify(numHashes, hash.bytes(), 0, isTick, mixin.bytes(), 0) == PohVerdict.VALID;
    return new Content(
        content.entries(),
        content.ticks(),
        content.transactions(),
        content.transactionSignaturesValid(),
        content.sumNumHashes(),
        content.firstEntryHash(),
        content.lastEntryHash(),
        content.firstSignatures(),
        content.lastSignature(),
        isValid ? otherEntries : PohResult.INVALID,
        content.pohVerifiedEntries() + (isValid ? 1 : 0),
        content.digests(),
        content.components(),
        content.liveEntries(),
        content.liveTransactions());
  }
}
