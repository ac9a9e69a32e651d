package org.vexor.tpu.landing;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.transaction.TransactionRefusal;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.tpu.history.Sighting;
import org.vexor.tpu.history.Stage;
import org.vexor.tpu.history.TransactionOutcome;
import org.vexor.tpu.history.TransactionStory;
import org.vexor.tpu.leader.SlotClock;
import org.vexor.tpu.leader.SlotEstimate;
import org.vexor.tpu.send.Origin;

/// The record of one pending transaction, and the rule that decides whether it is being resent.
/// Guarded by the pool's lock.
final class PooledTransaction {
  /// Marks a slot or block height that is not known or has no limit.
  static final long UNKNOWN = Long.MAX_VALUE;

  /// The time allowed for the first attempt, including its QUIC handshake. Pausing earlier would
  /// discard an attempt that is still queued. It is shorter than the retry interval.
  private static final long FIRST_ATTEMPT_NS = 800_000_000;

  /// How long a block that is neither confirmed nor settled pauses the retries. Its fork may be
  /// dropped unnoticed, and a copy of an included transaction does no harm.
  private static final long UNCONFIRMED_PAUSE_NS = 6_000_000_000L;

  /// How many slots the node's own shreds are assumed to lag behind the client's source of a
  /// blockhash.
  private static final int MAX_SHRED_LAG_SLOTS = 32;

  /// The same for an RPC node (Agave's `DELINQUENT_VALIDATOR_SLOT_DISTANCE`). It may lag further,
  /// so this limits only the retries.
  private static final int MAX_RPC_LAG_SLOTS = 128;

  private static final String ADVICE =
      "; look up its signature at another RPC node before you sign again";

  final Signature signature;
  final byte[] bytes;
  final Lifetime lifetime;

  /// Shared by the transactions with the same lifetime.
  final ExpiryProof proof;

  /// Whether a caller receives the outcome.
  boolean isAwaited;

  /// The fee payer; empty if the transaction is malformed.
  final Optional<Pubkey> feePayer;

  final Origin origin;

  /// Passed on to the record of other bytes that replace these.
  final Delivery delivery;

  /// Completes when the outcome is reported. It is replaced if that outcome no longer holds.
  CompletableFuture<TransactionOutcome> outcome = new CompletableFuture<>();

  /// Whether the transaction is resent for at most 150 blocks.
  private final boolean isLimited;

  /// A slot by which the transaction's blockhash or nonce existed, unless the source of the slot
  /// lags.
  private long horizonSlot;

  /// Whether that source is an RPC node, which has not yet found the lifetime valid.
  private boolean isHorizonAssumed;

  /// The slot after which the 150 blocks are counted: that of the blockhash if it is known, or else
  /// its horizon; for a durable nonce, that of the latest submission.
  private long startSlot;

  /// The last valid slot that the caller expects. After it, an RPC outage is reported as an unknown
  /// outcome.
  long expectedLastSlot;

  long submittedNs;

  /// When the transaction was last known to have blocks left.
  long lastValidNs;

  /// An upper bound of the last block height at which the transaction is resent, or [#UNKNOWN].
  private long lastBlockHeight = UNKNOWN;

  /// Whether the caller has given it up since its last submission.
  boolean isStopped;

  /// The outcome that the caller was given while the transaction is still tracked, if any.
  Optional<TransactionOutcome> reported = Optional.empty();

  long lastPolledNs;

  /// When the RPC node first reported the transaction in a block. Cleared if that block is dropped.
  OptionalLong firstReportedNs = OptionalLong.empty();

  /// The block that currently includes the transaction, if any, as it was first seen.
  Optional<Sighting> inclusion = Optional.empty();

  /// A later block, on another fork, that also includes the transaction.
  Optional<Sighting> otherInclusion = Optional.empty();

  /// The slots of the latest dropped forks that included the transaction.
  List<Long> droppedSlots = List.of();

  /// Whether it has been added to the leaders' statistics.
  boolean isCredited;

  /// The commitment level reported by the RPC node; empty until that node has executed the
  /// transaction.
  String commitment = "";

  /// Whether the RPC node's transaction history was searched for it.
  boolean wasSearched;

  /// The slot of a block that has it, although the RPC node has returned no status since.
  long unreportedSlot = ExpiryProof.NO_SLOT;

  /// Whether something other than a status shows that it is in the chain.
  boolean hasLanded;

  /// The highest slot at which its status was null.
  private long nullSlot = ExpiryProof.NO_SLOT;

  /// The slot up to which the null statuses cover every block that can include it.
  private long observedSlot = ExpiryProof.NO_SLOT;

  private boolean isVerified;

  /// Parses a request. Call [#onSubmitted] next.
  ///
  /// @param proofs returns the proof for a lifetime
  PooledTransaction(
      SendRequest request,
      SlotEstimate estimate,
      RecentBlocks blocks,
      SendOptions sendOptions,
      Function<Lifetime, ExpiryProof> proofs,
      Delivery delivery) {
    this.delivery = delivery;
    signature = request.signature();
    bytes = request.transaction();
    var view = new TransactionView();
    boolean isValid = view.parseExact(bytes, 0, bytes.length) == TransactionRefusal.NONE;
    // A malformed transaction gets the zero blockhash, which no block has.
    lifetime = isValid ? Lifetime.of(view) : new Lifetime.OfBlockhash(Hash.ZERO);
    feePayer = isValid ? Optional.of(Pubkey.of(bytes, view.accountOffset(0))) : Optional.empty();
    origin = new Origin(feePayer.orElse(Pubkey.ZERO), request.client());
    isLimited = lifetime instanceof Lifetime.OfBlockhash || sendOptions.limitsNonceRetries();
    // The estimate stands still with its source, which may be stuck while the cluster is not.
    long unreportedSlots =
        Math.min(estimate.ageNs() / SlotClock.DEFAULT_SLOT_NS, Lifetime.MAX_PROCESSING_AGE);
    // Not the slot of a received block with this blockhash: an empty block on a dropped fork has
    // the same blockhash as a later one with the same parent.
    horizonSlot =
        estimate.latest()
            + unreportedSlots
            + (estimate.basis() == SlotEstimate.Basis.SHREDS
                ? MAX_SHRED_LAG_SLOTS
                : MAX_RPC_LAG_SLOTS);
    isHorizonAssumed = estimate.basis() != SlotEstimate.Basis.SHREDS;
    proof = proofs.apply(lifetime);
    if (!isHorizonAssumed) {
      proof.onHorizon(horizonSlot);
    }
    OptionalLong originSlot =
        lifetime instanceof Lifetime.OfBlockhash(Hash blockhash)
            ? blocks.slotOf(blockhash)
            : OptionalLong.empty();
    originSlot.ifPresent(proof::onOrigin);
    startSlot = originSlot.orElse(horizonSlot);
  }

  /// Records a first or repeated submission. Each restarts the 150 blocks of a durable nonce.
  void onSubmitted(SendRequest request, long slot, long nowNs) {
    isStopped = false;
    submittedNs = nowNs;
    lastValidNs = nowNs;
    expectedLastSlot = request.lastValidSlot();
    // Differs from `nowNs`, so that a poll at this same instant includes the transaction.
    lastPolledNs = nowNs - 1;
    if (lifetime instanceof Lifetime.OfNonce) {
      startSlot = slot;
      lastBlockHeight = UNKNOWN;
    }
  }

  /// Takes over the inclusion of an earlier submission.
  void inherit(TransactionStory earlier) {
    inclusion = earlier.inclusion();
    commitment = earlier.commitment();
    droppedSlots = earlier.dropped();
    isCredited = true;
  }

  /// Whether it is in no block, and its outcome was not given up.
  boolean isOpen() {
    return inclusion.isEmpty() && !isReportedUnknown();
  }

  TransactionStory story() {
    return reported.orElse(null) instanceof TransactionOutcome.Unknown(String reason)
        ? story(Stage.ENDED, "UNKNOWN: " + reason)
        : story(delivery.stage(), "");
  }

  /// Returns its story, which has this stage and reason unless it is in a block.
  TransactionStory story(Stage stage, String reason) {
    return new TransactionStory(
        signature,
        inclusion.isPresent() ? Stage.SEEN : stage,
        delivery.acceptedNs,
        delivery.attempts(),
        inclusion,
        inclusion.isPresent() ? "" : reason,
        commitment,
        droppedSlots);
  }

  boolean hasBytes(byte[] other) {
    return Arrays.equals(bytes, other);
  }

  /// Whether other bytes with the same first signature should be sent instead.
  boolean yieldsTo(byte[] other) {
    return !hasBytes(other) && !excludes(other);
  }

  /// Whether `other`, which has the same first signature, must be ignored. Anyone can submit such
  /// bytes, so they never displace a transaction whose signatures are valid.
  boolean excludes(byte[] other) {
    if (hasBytes(other)) {
      return false;
    }
    if (!isVerified) {
      var view = new TransactionView();
      isVerified =
          view.parseExact(bytes, 0, bytes.length) == TransactionRefusal.NONE && view.verify();
    }
    return isVerified;
  }

  /// Whether the caller was told that the outcome is unknown. The retries continue.
  boolean isReportedUnknown() {
    return reported.filter(TransactionOutcome.Unknown.class::isInstance).isPresent();
  }

  boolean isConfirmed() {
    return commitment.equals("confirmed") || commitment.equals("finalized");
  }

  void onNullStatus(long slot) {
    nullSlot = Math.max(nullSlot, slot);
    if (proof.continuesObservation(observedSlot, slot)) {
      observedSlot = Math.max(observedSlot, slot);
    }
  }

  /// Whether it was observed in no block throughout its lifetime.
  boolean isExpired() {
    return !hasLanded && proof.isCompleteAt(observedSlot);
  }

  /// Whether it can no longer land, but may have landed unobserved.
  boolean hasEndedUnobserved() {
    return proof.isCompleteAt(nullSlot) && !isExpired();
  }

  String unobservedReason() {
    return (hasLanded
            ? "it appears to have landed, but the RPC node has no status for it"
            : lifetime.expiryReason()
                + ", so it can no longer land, but it may have landed earlier")
        + ADVICE;
  }

  boolean needsSearch() {
    return hasEndedUnobserved() || ((proof.isUnrecognized() || hasLanded) && !wasSearched);
  }

  /// Returns why it is not tracked after its last retry; empty if a result can still be expected.
  Optional<String> exhaustionReason(boolean hasRpc) {
    boolean isInNoBlock = inclusion.isEmpty();
    if (isInNoBlock && isAwaited && needsSearch()) {
      return Optional.empty();
    }
    if (isInNoBlock && proof.isUnrecognized() && !proof.hasHorizon()) {
      return Optional.of(
          "the RPC node does not know its blockhash or nonce, so it is old or that node is behind"
              + ADVICE);
    }
    if (isInNoBlock && lifetime instanceof Lifetime.OfNonce) {
      return Optional.of("not resent after 150 blocks; it can land until its nonce is advanced");
    }
    if (!hasRpc) {
      return Optional.of("its blockhash expired, and no settled block has it");
    }
    return isInNoBlock && !proof.hasHorizon()
        ? Optional.of("not resent after 150 blocks, and in no recent block" + ADVICE)
        : Optional.empty();
  }

  /// A nonce that the RPC node does not recognize would otherwise be resent for days.
  private boolean hasBlockLimit() {
    return isLimited || (proof.isUnrecognized() && !proof.hasHorizon());
  }

  /// Applies the height of the confirmed block at `slot`.
  void onBlockHeight(long slot, long blockHeight) {
    if (hasBlockLimit()
        && slot >= (lifetime instanceof Lifetime.OfNonce ? startSlot : horizonSlot)) {
      lastBlockHeight = Math.min(lastBlockHeight, blockHeight + Lifetime.MAX_PROCESSING_AGE);
    }
  }

  /// Notes that it has landed if the block that the RPC node did not report is in the chain.
  void reviewUnreportedSlot(ChainView chain, RecentBlocks blocks) {
    hasLanded |=
        chain.isSettled(unreportedSlot)
            && !chain.skips(unreportedSlot)
            && !blocks.isSkipped(unreportedSlot);
  }

  void onValidity(Lifetime.Validity validity) {
    proof.onValidity(validity);
    if (validity.isValid()) {
      correctHorizon(validity.newestSlot() + ExpiryProof.FORK_MARGIN_SLOTS);
    }
  }

  /// Restarts the count of blocks if the RPC node has lagged further than was assumed.
  ///
  /// @param slot a slot by which the blockhash or nonce certainly existed
  private void correctHorizon(long slot) {
    if (isHorizonAssumed && slot > horizonSlot) {
      if (lifetime instanceof Lifetime.OfBlockhash) {
        startSlot = startSlot == horizonSlot ? slot : startSlot;
        lastBlockHeight = UNKNOWN;
      }
      horizonSlot = slot;
    }
    isHorizonAssumed = false;
  }

  /// Whether the transaction is in no block, and may still land.
  boolean isPending() {
    return inclusion.isEmpty() && !proof.hasEnded();
  }

  /// Returns for how many more blocks the transaction is resent; negative after the last one.
  ///
  /// @param blockHeight the highest confirmed block height that the RPC node has reported
  long blocksLeft(ChainView chain, long blockHeight) {
    return hasBlockLimit()
        ? Math.min(
            lastBlockHeight - blockHeight,
            Lifetime.MAX_PROCESSING_AGE - chain.blocksAfter(startSlot))
        : UNKNOWN;
  }

  boolean hasBlocksLeft(ChainView chain, long blockHeight) {
    return !proof.hasEnded() && blocksLeft(chain, blockHeight) >= 0;
  }

  /// Whether the transaction should be resent now. The pool asks repeatedly, so no pause is final.
  ///
  /// @param areLeadersUnknown whether the slot has been extrapolated for too long to select leaders
  boolean shouldSend(ChainView chain, long blockHeight, boolean areLeadersUnknown, long nowNs) {
    if (isStopped || (inclusion.isPresent() && isHeldBy(inclusion.get(), chain, nowNs))) {
      return false;
    }
    return nowNs - submittedNs < FIRST_ATTEMPT_NS
        || (hasBlocksLeft(chain, blockHeight) && !areLeadersUnknown);
  }

  private boolean isHeldBy(Sighting block, ChainView chain, long nowNs) {
    return isConfirmed()
        || (!chain.skips(block.slot())
            && (chain.isSettled(block.slot()) || nowNs - block.atNs() < UNCONFIRMED_PAUSE_NS));
  }
}
