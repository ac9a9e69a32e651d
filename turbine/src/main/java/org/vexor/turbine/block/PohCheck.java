package org.vexor.turbine.block;

import java.util.Optional;
import org.vexor.solana.Hash;
import org.vexor.solana.entry.EntryBatchReader;
import org.vexor.solana.entry.PohVerifier;

/// Verifies the proof-of-history (PoH) hash chain of a block. Not thread-safe.
///
/// Under Alpenglow consensus each entry advances the chain by one hash, and the last entry is the
/// only tick (an entry without transactions), so verification is cheap and always done. Under the
/// older Tower consensus it is expensive and therefore optional.
final class PohCheck {
  private final boolean checksTower;
  private final PohVerifier verifier;
  private final EntryBatchReader reader = new EntryBatchReader();
  private boolean isAlpenglow;
  private int verifiedEntries;
  private int ticks;
  private boolean endsWithTick;
  private boolean hasInvalidEntry;
  private boolean hasUnverifiedEntry;

  /// Creates a check.
  ///
  /// @param maxTowerHashes the maximum number of hashes to verify per entry of a Tower block; 0
  ///   disables verification of Tower blocks
  PohCheck(long maxTowerHashes) {
    checksTower = maxTowerHashes > 0;
    verifier = new PohVerifier(Math.max(1, maxTowerHashes));
  }

  /// Begins a chain at the hash of the parent's last entry, if it is known.
  void begin(Optional<Hash> parentLastHash, boolean alpenglow) {
    isAlpenglow = alpenglow;
    verifiedEntries = 0;
    ticks = 0;
    endsWithTick = false;
    hasInvalidEntry = false;
    hasUnverifiedEntry = false;
    parentLastHash.ifPresentOrElse(verifier::start, verifier::startUnknown);
  }

  /// Records that shreds are missing before the next batch.
  void gap() {
    hasUnverifiedEntry = true;
    verifier.startUnknown();
  }

  /// Verifies a well-formed batch.
  void batch(byte[] bytes, int length) {
    if (!isAlpenglow && !checksTower) {
      hasUnverifiedEntry = true;
      return;
    }
    reader.wrap(bytes, 0, length);
    while (reader.nextEntry()) {
      endsWithTick = reader.transactionCount() == 0;
      ticks += endsWithTick ? 1 : 0;
      if (isAlpenglow && reader.numHashes() != 1) {
        hasInvalidEntry = true;
        verifier.start(bytes, reader.hashOffset());
        continue;
      }
      switch (verifier.verify(reader)) {
        case VALID -> verifiedEntries++;
        case INVALID -> hasInvalidEntry = true;
        case UNKNOWN_START -> hasUnverifiedEntry = true;
      }
    }
  }

  /// Returns the number of entries that were verified against their predecessor.
  int verifiedEntries() {
    return verifiedEntries;
  }

  /// Returns the result for all batches since [#begin].
  ///
  /// @param complete whether nothing is missing after the last batch
  PohResult result(boolean complete) {
    boolean lacksFinalTick = isAlpenglow && complete && !(ticks == 1 && endsWithTick);
    if (hasInvalidEntry || lacksFinalTick) {
      return PohResult.INVALID;
    }
    return hasUnverifiedEntry || !complete ? PohResult.UNKNOWN : PohResult.VALID;
  }
}
