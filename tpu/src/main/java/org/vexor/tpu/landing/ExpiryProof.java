package org.vexor.tpu.landing;

import java.util.concurrent.TimeUnit;

/// The proof that the transactions with one [Lifetime] can never land, on which a user may sign a
/// replacement. It has three steps, and none relies on what an RPC node says about its own health.
///
/// 1. **The horizon** is a slot by which the blockhash or nonce existed, if it ever does. Before
///    that slot, "invalid" may mean that the RPC node has not reached it. A horizon follows from
///    verified shreds at the time of submission, from a response "valid", or from a block that was
///    produced after the submission.
/// 2. **The end** is a confirmed slot, at or after the horizon, at which the lifetime is invalid,
///    or the blockhash is more than 150 blocks old. No later block can include the transaction.
/// 3. **The search** of the history does not find the transaction in the finalized chain up to the
///    end. If the lifetime was never seen valid, the transaction may have landed at any time, so
///    the search needs the whole history.
///
/// Each response carries its own slot, so the steps may come from different RPC nodes. Not
/// thread-safe.
final class ExpiryProof {
  /// Two leader windows, which a fork that the cluster skips is assumed not to outlast.
  static final int FORK_MARGIN_SLOTS = 8;

  /// How far the cluster's clock may be ahead of the local one and of the RPC server's.
  static final long CLOCK_MARGIN_NS = TimeUnit.SECONDS.toNanos(30);

  private static final long UNKNOWN = Long.MAX_VALUE;

  private final Lifetime lifetime;
  private final long submittedNs;
  private long horizonSlot = UNKNOWN;
  private long lastBlockHeight = UNKNOWN;
  private long endSlot = UNKNOWN;
  private boolean wasValid;

  /// @param submittedNs when the first transaction with this lifetime was submitted
  ExpiryProof(Lifetime lifetime, long submittedNs) {
    this.lifetime = lifetime;
    this.submittedNs = submittedNs;
  }

  /// Records a slot by which the lifetime existed.
  void onHorizon(long slot) {
    horizonSlot = Math.min(horizonSlot, slot);
  }

  boolean hasHorizon() {
    return horizonSlot != UNKNOWN;
  }

  /// Whether a block that was produced at this monotonic time would supply the missing horizon.
  boolean needsBlockAt(long producedNs) {
    return !hasHorizon() && producedNs - submittedNs >= CLOCK_MARGIN_NS;
  }

  void onBlockTime(long slot, long producedNs) {
    if (needsBlockAt(producedNs)) {
      onHorizon(slot);
    }
  }

  /// Applies responses at `confirmed` commitment.
  void onValidity(Lifetime.Validity validity) {
    if (validity.isValid()) {
      wasValid = true;
      onHorizon(validity.newestSlot() + FORK_MARGIN_SLOTS);
    } else if (validity.oldestSlot() >= horizonSlot) {
      endSlot = Math.min(endSlot, validity.newestSlot());
    }
  }

  /// Applies the height of the confirmed block at `slot`.
  void onBlockHeight(long slot, long blockHeight) {
    if (lifetime instanceof Lifetime.OfBlockhash && slot >= horizonSlot) {
      lastBlockHeight = Math.min(lastBlockHeight, blockHeight + Lifetime.MAX_PROCESSING_AGE);
      endSlot = blockHeight > lastBlockHeight ? Math.min(endSlot, slot) : endSlot;
    }
  }

  boolean needsWholeHistory() {
    return !wasValid;
  }

  boolean hasEnded() {
    return endSlot != UNKNOWN;
  }

  /// Whether a search up to `slot` that finds nothing completes the proof. Statuses come from the
  /// RPC node's newest fork, which near the end may be one that lacks the transaction's block.
  boolean isCompleteAt(long slot) {
    return hasEnded() && slot - endSlot >= FORK_MARGIN_SLOTS;
  }
}
