package org.vexor.solana.entry;

import org.vexor.solana.Hash;

/// Verifies proof of history entry by entry.
///
/// It always continues from the hash that an entry claims, so one invalid entry does not affect the
/// later verdicts. Does not allocate. Not thread-safe.
public final class PohVerifier {
  private final Poh poh = new Poh(Hash.ZERO);
  private final long maximumHashes;
  private boolean started;
  private long hashes;

  /// Creates a verifier with an unknown start.
  ///
  /// @param maximumHashes the limit per entry, which bounds the cost of a forged one; use the
  ///   cluster's hashes per tick (62,500 on testnet) if that is fixed
  public PohVerifier(long maximumHashes) {
    if (maximumHashes < 1) {
      throw new IllegalArgumentException(
          "an entry needs at least one hash, maximumHashes is " + maximumHashes);
    }
    this.maximumHashes = maximumHashes;
  }

  /// Starts from a known hash: the last entry of the parent block.
  public void start(Hash previous) {
    start(previous.bytes(), 0);
  }

  /// Starts from the known hash at `offset` (32 bytes).
  public void start(byte[] bytes, int offset) {
    poh.reset(bytes, offset);
    started = true;
  }

  /// Forgets the start: the next entry gets [PohVerdict#UNKNOWN_START].
  public void startUnknown() {
    started = false;
  }

  /// Verifies an entry whose hash is at `hashOffset`, and whose [SignatureMixin] is at
  /// `mixinOffset`.
  public PohVerdict verify(
      long numHashes,
      byte[] bytes,
      int hashOffset,
      boolean isTick,
      byte[] mixins,
      int mixinOffset) {
    if (!started) {
      start(bytes, hashOffset);
      return PohVerdict.UNKNOWN_START;
    }
    if (Long.compareUnsigned(numHashes, maximumHashes) > 0) {
      start(bytes, hashOffset);
      return PohVerdict.INVALID;
    }
    hashes += numHashes;
    if (isTick) {
      poh.tick(numHashes);
    } else {
      poh.record(numHashes, mixins, mixinOffset);
    }
    boolean follows = poh.isAt(bytes, hashOffset);
    start(bytes, hashOffset);
    return follows ? PohVerdict.VALID : PohVerdict.INVALID;
  }

  /// Returns the number of hashes computed.
  public long hashesVerified() {
    return hashes;
  }
}
