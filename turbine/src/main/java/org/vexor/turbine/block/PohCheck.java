package org.vexor.turbine.block;

import java.util.Optional;
import org.vexor.solana.Hash;
import org.vexor.solana.entry.EntryBatchReader;
import org.vexor.solana.entry.PohVerifier;
import org.vexor.solana.entry.SignatureTrees;

/// Verifies the proof-of-history (PoH) hash chain of a block. Not thread-safe.
///
/// Under Alpenglow consensus each entry advances the chain by one hash, and the last entry is the
/// only tick (an entry without transactions), so verification is cheap and always done. Under the
/// older Tower consensus it is expensive and therefore optional.
final class PohCheck {
  /// The number of entries whose signature trees are hashed together.
  private static final int GROUP_ENTRIES = 64;

  private final boolean checksTower;
  private final long maxHashes;
  private final PohVerifier verifier;
  private final EntryBatchReader reader = new EntryBatchReader();

  // The current group of entries.
  private final SignatureTrees trees = new SignatureTrees(GROUP_ENTRIES);
  private final long[] numHashes = new long[GROUP_ENTRIES];
  private final int[] hashOffsets = new int[GROUP_ENTRIES];
  private final boolean[] isTick = new boolean[GROUP_ENTRIES];

  private boolean isAlpenglow;
  private int verifiedEntries;
  private int ticks;
  private boolean endsWithTick;
  private boolean hasInvalidEntry;
  private boolean hasUnverifiedEntry;

  /// Whether no gap has followed the parent's last entry.
  private boolean isAtStart;

  private Optional<PohLink> link = Optional.empty();

  /// Creates a check.
  ///
  /// @param maxTowerHashes the maximum number of hashes to verify per entry of a Tower block; 0
  ///   disables verification of Tower blocks
  PohCheck(long maxTowerHashes) {
    checksTower = maxTowerHashes > 0;
    maxHashes = Math.max(1, maxTowerHashes);
    verifier = new PohVerifier(maxHashes);
  }

  /// Begins a chain at the hash of the parent's last entry, if it is known.
  void begin(Optional<Hash> parentLastHash, boolean alpenglow) {
    isAlpenglow = alpenglow;
    verifiedEntries = 0;
    ticks = 0;
    endsWithTick = false;
    hasInvalidEntry = false;
    hasUnverifiedEntry = false;
    isAtStart = true;
    link = Optional.empty();
    parentLastHash.ifPresentOrElse(verifier::start, verifier::startUnknown);
  }

  /// Records that shreds are missing before the next batch.
  void gap() {
    hasUnverifiedEntry = true;
    isAtStart = false;
    verifier.startUnknown();
  }

  /// Verifies a well-formed batch.
  void batch(byte[] bytes, int length) {
    if (!isAlpenglow && !checksTower) {
      hasUnverifiedEntry = true;
      return;
    }
    reader.wrap(bytes, 0, length);
    for (int entries = readGroup(); entries > 0; entries = readGroup()) {
      verifyGroup(bytes, entries);
    }
  }

  private int readGroup() {
    trees.clear();
    int entries = 0;
    for (; entries < GROUP_ENTRIES && reader.nextEntry(); entries++) {
      numHashes[entries] = reader.numHashes();
      hashOffsets[entries] = reader.hashOffset();
      isTick[entries] = reader.transactionCount() == 0;
      while (reader.nextTransaction()) {
        trees.add(reader.transaction());
      }
      trees.endTree();
    }
    return entries;
  }

  private void verifyGroup(byte[] bytes, int entries) {
    byte[] mixins = trees.computeRoots();
    for (int i = 0; i < entries; i++) {
      endsWithTick = isTick[i];
      ticks += endsWithTick ? 1 : 0;
      if (isAlpenglow && numHashes[i] != 1) {
        hasInvalidEntry = true;
        verifier.start(bytes, hashOffsets[i]);
        continue;
      }
      switch (verifier.verify(
          numHashes[i], bytes, hashOffsets[i], isTick[i], mixins, trees.rootOffset(i))) {
        case VALID -> verifiedEntries++;
        case INVALID -> hasInvalidEntry = true;
        case UNKNOWN_START -> {
          if (isAtStart) {
            link = Optional.of(link(bytes, mixins, i));
          }
        }
      }
    }
  }

  private PohLink link(byte[] bytes, byte[] mixins, int i) {
    Hash hash = Hash.of(bytes, hashOffsets[i]);
    Hash mixin = isTick[i] ? Hash.ZERO : Hash.of(mixins, trees.rootOffset(i));
    return new PohLink(numHashes[i], hash, isTick[i], mixin, maxHashes, PohResult.UNKNOWN);
  }

  /// Returns the first entry, if only the parent's last hash is missing to verify it.
  Optional<PohLink> link(boolean complete) {
    return link.map(first -> first.withOtherEntries(resultWithoutLink(complete)));
  }

  /// Returns the number of entries that were verified against their predecessor.
  int verifiedEntries() {
    return verifiedEntries;
  }

  /// Returns the result for all batches since [#begin].
  ///
  /// @param complete whether nothing is missing after the last batch
  PohResult result(boolean complete) {
    PohResult result = resultWithoutLink(complete);
    return result == PohResult.VALID && link.isPresent() ? PohResult.UNKNOWN : result;
  }

  private PohResult resultWithoutLink(boolean complete) {
    boolean lacksFinalTick = isAlpenglow && complete && !(ticks == 1 && endsWithTick);
    if (hasInvalidEntry || lacksFinalTick) {
      return PohResult.INVALID;
    }
    return hasUnverifiedEntry || !complete ? PohResult.UNKNOWN : PohResult.VALID;
  }
}
