package org.vexor.tpu.landing;

import java.util.Optional;
import java.util.OptionalLong;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.transaction.TransactionRefusal;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.tpu.history.Sighting;
import org.vexor.tpu.send.SendRequest;

/// The state of one transaction in the [TransactionPool]. Guarded by the pool's lock.
final class PooledTransaction {
  /// Marks a slot, slot count or block height that is not known or has no limit.
  static final long UNKNOWN = Long.MAX_VALUE;

  final Signature signature;
  final Lifetime lifetime;

  /// The fee payer; empty if the transaction is malformed.
  final Optional<Pubkey> feePayer;

  final long addedNs;

  /// The request's last valid slot. After it, the transaction is abandoned if no RPC node responds.
  final long abandonSlot;

  /// A slot by which the transaction's blockhash or nonce certainly existed.
  final long horizonSlot;

  /// The estimated slot of the latest submission.
  long submittedSlot;

  /// The last slot in which the transaction is resent, assuming that no slot after `submittedSlot`
  /// is skipped. [#UNKNOWN] if retries are unlimited.
  long lastRetrySlot;

  /// The total number of slots that the cluster has skipped (slot minus block height), as first
  /// sampled at or after `submittedSlot`.
  long skippedAtSubmission = UNKNOWN;

  /// An upper bound of the blockhash's last valid block height, or [#UNKNOWN].
  long lastValidBlockHeight = UNKNOWN;

  /// A confirmed slot after which the transaction cannot land; [#UNKNOWN] until it has expired.
  long expiredAtSlot = UNKNOWN;

  /// Retries do not end before this time, because ending them would discard a first attempt that is
  /// still queued.
  long firstAttemptUntilNs;

  boolean retriesEnded;
  long lastPolledNs;

  /// When the RPC node first reported the transaction in a block. Cleared if that block is dropped.
  OptionalLong firstReportedNs = OptionalLong.empty();

  /// The block that currently includes the transaction, if any.
  Optional<Sighting> inclusion = Optional.empty();

  /// The commitment level reported by the RPC node; empty until that node has executed the
  /// transaction.
  String commitment = "";

  PooledTransaction(SendRequest request, long horizonSlot, long nowNs) {
    byte[] bytes = request.transaction();
    var view = new TransactionView();
    boolean isValid = view.parseExact(bytes, 0, bytes.length) == TransactionRefusal.NONE;
    signature = request.signature();
    // A malformed transaction gets the zero blockhash, which no block has, so it expires.
    lifetime = isValid ? Lifetime.of(view) : new Lifetime.OfBlockhash(Hash.ZERO);
    feePayer = isValid ? Optional.of(Pubkey.of(bytes, view.accountOffset(0))) : Optional.empty();
    abandonSlot = request.lastValidSlot();
    this.horizonSlot = horizonSlot;
    addedNs = nowNs;
    // Differs from `nowNs`, so that a poll at this same instant includes the transaction.
    lastPolledNs = nowNs - 1;
  }

  boolean isConfirmed() {
    return commitment.equals("confirmed") || commitment.equals("finalized");
  }

  /// Returns how many slots `slot` is past the last retry slot, which is extended by the slots
  /// skipped since submission. The result is zero or negative while retries should continue.
  ///
  /// @param totalSkippedSlots the latest sample of the total number of slots that the cluster has
  ///   skipped
  long slotsPastRetries(long slot, long totalSkippedSlots) {
    long extensionSlots =
        skippedAtSubmission == UNKNOWN ? 0 : Math.max(0, totalSkippedSlots - skippedAtSubmission);
    return lastRetrySlot == UNKNOWN ? 0 : slot - lastRetrySlot - extensionSlots;
  }
}
