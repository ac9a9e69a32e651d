package org.vexor.tpu.landing;

/// The proof that a transaction has not landed and never will, on which a user may sign a
/// replacement. One instance serves all transactions with the same [Lifetime].
///
/// 1. **The horizon** is a slot by which the blockhash or nonce existed, if it ever does. Before
///    that slot, "invalid" may mean that the RPC node has not reached it. A horizon follows from
///    verified shreds at the time of submission, or from a response "valid".
/// 2. **The end** is a confirmed slot, at or after the horizon, at which the lifetime is invalid,
///    or the blockhash is more than 150 blocks old. No later block can include the transaction.
/// 3. **The observation** is a series of null statuses that covers every block up to the end. Each
///    covers the 300 blocks of the RPC node's status cache. The series begins at a slot at which
///    the lifetime was valid: a transaction can have landed at most 150 blocks before that, and not
///    at all if its nonce was unused.
/// 4. **No sign of it** is in the transaction history, a simulation or the received blocks. Some
///    RPC servers keep fewer recent statuses than Agave.
///
/// A null from the transaction history proves nothing alone, since Agave also returns it for a hole
/// or an error in its storage. Each response carries its own slot, so the steps may come from
/// different RPC nodes. Not thread-safe.
final class ExpiryProof {
  /// Two leader windows, which a fork that the cluster skips is assumed not to outlast.
  static final int FORK_MARGIN_SLOTS = 8;

  /// The longest step of an observation. With a blockhash's 150 blocks and a fork, it fits into the
  /// status cache.
  static final int MAX_STEP_SLOTS = 140;

  /// Precedes every slot by more than a step.
  static final long NO_SLOT = Long.MIN_VALUE / 2;

  private static final long UNKNOWN = Long.MAX_VALUE;

  private final Lifetime lifetime;
  private long horizonSlot = UNKNOWN;
  private long lastBlockHeight = UNKNOWN;
  private long endSlot = UNKNOWN;
  private long validSlot = NO_SLOT;
  private boolean wasInvalid;

  ExpiryProof(Lifetime lifetime) {
    this.lifetime = lifetime;
  }

  /// Records a slot by which the lifetime existed.
  void onHorizon(long slot) {
    horizonSlot = Math.min(horizonSlot, slot);
  }

  boolean hasHorizon() {
    return horizonSlot != UNKNOWN;
  }

  /// Records the slot of the block that has produced the blockhash.
  void onOrigin(long slot) {
    validSlot = Math.max(validSlot, slot + MAX_STEP_SLOTS);
  }

  /// Applies responses at `confirmed` commitment.
  void onValidity(Lifetime.Validity validity) {
    if (validity.isValid()) {
      validSlot = Math.max(validSlot, validity.oldestSlot());
      onHorizon(validity.newestSlot() + FORK_MARGIN_SLOTS);
    } else {
      wasInvalid = true;
      if (validity.oldestSlot() >= horizonSlot) {
        endSlot = Math.min(endSlot, validity.newestSlot());
      }
    }
  }

  /// Applies the height of the confirmed block at `slot`.
  void onBlockHeight(long slot, long blockHeight) {
    if (lifetime instanceof Lifetime.OfBlockhash && slot >= horizonSlot) {
      lastBlockHeight = Math.min(lastBlockHeight, blockHeight + Lifetime.MAX_PROCESSING_AGE);
      endSlot = blockHeight > lastBlockHeight ? Math.min(endSlot, slot) : endSlot;
    }
  }

  /// Whether every response so far was "invalid": the lifetime is old, or newer than the RPC node.
  boolean isUnrecognized() {
    return wasInvalid && validSlot == NO_SLOT;
  }

  /// Whether a null status at `slot` begins an observation, or continues one that has reached
  /// `observedSlot`.
  boolean continuesObservation(long observedSlot, long slot) {
    return slot - Math.max(observedSlot, validSlot) <= MAX_STEP_SLOTS;
  }

  boolean hasEnded() {
    return endSlot != UNKNOWN;
  }

  /// Whether an observation up to `slot` completes the proof. Statuses come from the RPC node's
  /// newest fork, which near the end may be one that lacks the transaction's block.
  boolean isCompleteAt(long slot) {
    return hasEnded() && slot - endSlot >= FORK_MARGIN_SLOTS;
  }
}
