package org.vexor.tpu.landing;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import org.vexor.solana.Hash;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.SignatureStatus;
import org.vexor.tpu.history.Sighting;
import org.vexor.tpu.history.TransactionHistory;
import org.vexor.tpu.leader.SlotEstimate;
import org.vexor.tpu.send.SendRequest;
import org.vexor.tpu.send.TransactionSender;

/// Tracks submitted transactions until they are finalized or have expired, as Agave's
/// send-transaction-service does. Retries pause while a block holds a transaction, and resume if
/// that fork is dropped. Thread-safe; it makes no RPC requests.
///
/// Ending the retries and reporting expiry are separate decisions. Retries end at a conservative
/// (early) estimate of the last valid slot. Expiry is reported only when an RPC node has proved it,
/// because the user may then sign a replacement, and the original must not land as well.
final class TransactionPool {
  /// The poll interval of transactions that have reached the commitment that [LandingRules]
  /// requires; others are polled each slot.
  private static final long LANDED_POLL_INTERVAL_NS = 1_000_000_000L;

  /// [#unconfirmedCount] stops counting an included transaction once both its inclusion and the
  /// last RPC response are older than this.
  private static final long CONFIRMATION_TIMEOUT_NS = 15_000_000_000L;

  /// After an RPC outage of this length, transactions past their last valid slot are abandoned.
  private static final long OUTAGE_TIMEOUT_NS = 60_000_000_000L;

  /// The age at which a transaction that has neither been finalized nor expired is abandoned, for
  /// example because the cluster has halted.
  private static final long MAX_AGE_NS = Duration.ofMinutes(30).toNanos();

  /// The age at which a durable-nonce transaction with unlimited retries is abandoned.
  static final Duration MAX_NONCE_AGE = Duration.ofDays(7);

  /// If this node receives blocks, how long an RPC status is ignored so that the inclusion can
  /// first be recorded from turbine. An RPC node reports a transaction before its block is
  /// complete.
  private static final long TURBINE_GRACE_NS = 2_000_000_000L;

  /// The time allowed for the first attempt, including its QUIC handshake, before retries may be
  /// ended. It is shorter than the retry interval, so no retry is sent during this time.
  private static final long FIRST_ATTEMPT_NS = 800_000_000;

  /// How many slots the RPC node must be past a block received from turbine before a missing status
  /// means that the fork was dropped. An RPC node may report a slot before it has replayed the
  /// whole block.
  private static final int REPLAY_SLOTS = 4;

  /// How many slots the RPC node is assumed to lag at most, when it is the only source of the
  /// current slot.
  private static final int MAX_RPC_LAG_SLOTS = 32;

  /// For how many slots a durable-nonce transaction is still polled after its last retry slot.
  private static final int NONCE_LINGER_SLOTS = 32;

  private final TransactionSender sender;
  private final TransactionHistory history;
  private final RecentBlocks blocks;
  private final LandingRules rules;
  private final boolean receivesBlocks;

  /// The tracked transactions, least recently polled first.
  private final SequencedMap<Signature, PooledTransaction> entries = new LinkedHashMap<>();

  /// When the RPC node last returned statuses, or when the pool last ceased to be empty.
  private long lastRpcResponseNs;

  /// The total number of slots that the cluster has skipped (slot minus block height).
  private long skippedSlots;

  TransactionPool(
      TransactionSender sender,
      TransactionHistory history,
      RecentBlocks blocks,
      LandingRules rules,
      boolean receivesBlocks) {
    this.sender = sender;
    this.history = history;
    this.blocks = blocks;
    this.rules = rules;
    this.receivesBlocks = receivesBlocks;
  }

  /// Tracks a request that the sender has accepted.
  void add(SendRequest request, SlotEstimate estimate, long nowNs) {
    long maxLagSlots = estimate.basis() == SlotEstimate.Basis.SHREDS ? 0 : MAX_RPC_LAG_SLOTS;
    var entry = new PooledTransaction(request, estimate.latest() + maxLagSlots, nowNs);
    synchronized (this) {
      lastRpcResponseNs = entries.isEmpty() ? nowNs : lastRpcResponseNs;
      scheduleRetries(entry, estimate.slot(), nowNs);
      entries.putLast(entry.signature, entry);
    }
  }

  private void scheduleRetries(PooledTransaction entry, long slot, long nowNs) {
    entry.firstAttemptUntilNs = nowNs + FIRST_ATTEMPT_NS;
    long maxRetrySlot = slot + Lifetime.MAX_PROCESSING_AGE;
    entry.submittedSlot = slot;
    entry.skippedAtSubmission = PooledTransaction.UNKNOWN;
    entry.lastRetrySlot =
        switch (entry.lifetime) {
          case Lifetime.OfBlockhash(Hash blockhash) ->
              blocks.lastValidSlot(blockhash).orElse(maxRetrySlot);
          case Lifetime.OfNonce _ ->
              rules.limitsNonceRetries() ? maxRetrySlot : PooledTransaction.UNKNOWN;
        };
  }

  /// Handles a repeated submission. If the transaction's retries have ended and it can still land,
  /// restarts them and sends it once more.
  synchronized void onResubmitted(Signature signature, long slot, long nowNs) {
    PooledTransaction entry = entries.get(signature);
    if (entry != null
        && entry.retriesEnded
        && entry.inclusion.isEmpty()
        && entry.expiredAtSlot == PooledTransaction.UNKNOWN) {
      entry.retriesEnded = false;
      scheduleRetries(entry, slot, nowNs);
      boolean _ = sender.resume(signature);
      // Send explicitly, because resume() sends nothing if no retry is left.
      boolean _ = sender.again(signature);
    }
  }

  synchronized void remove(Signature signature) {
    entries.remove(signature);
  }

  synchronized void clear() {
    entries.clear();
  }

  synchronized boolean contains(Signature signature) {
    return entries.containsKey(signature);
  }

  synchronized int size() {
    return entries.size();
  }

  /// The number of transactions that have neither reached the required commitment nor timed out
  /// waiting for it.
  synchronized int unconfirmedCount(long nowNs) {
    int unconfirmedCount = 0;
    for (PooledTransaction entry : entries.values()) {
      long includedNs = entry.inclusion.map(Sighting::atNs).orElse(nowNs);
      boolean timedOut =
          Math.min(nowNs - lastRpcResponseNs, nowNs - includedNs) > CONFIRMATION_TIMEOUT_NS;
      unconfirmedCount += rules.isSatisfiedBy(entry.commitment) || timedOut ? 0 : 1;
    }
    return unconfirmedCount;
  }

  /// Pauses the retries of the transactions in a received block. Their execution results are
  /// unknown until the RPC node reports them.
  synchronized void onBlock(long slot, List<Signature> signatures, long nowNs) {
    if (entries.isEmpty() || blocks.isSkipped(slot)) {
      return;
    }
    for (Signature signature : signatures) {
      PooledTransaction entry = entries.get(signature);
      if (entry != null && entry.inclusion.isEmpty()) {
        recordInclusion(entry, new Sighting(slot, Sighting.Via.TURBINE, nowNs, Optional.empty()));
      }
    }
  }

  /// Reverts the inclusion of transactions whose slots the finalized chain has skipped, and resumes
  /// their retries unless those have ended.
  synchronized void revertSkippedInclusions() {
    for (PooledTransaction entry : entries.values()) {
      entry
          .inclusion
          .filter(inclusion -> blocks.isSkipped(inclusion.slot()))
          .ifPresent(inclusion -> revertInclusion(entry, inclusion));
    }
  }

  private void recordInclusion(PooledTransaction entry, Sighting sighting) {
    entry.inclusion = Optional.of(sighting);
    boolean _ = sender.rest(entry.signature);
    boolean _ = history.seen(entry.signature, sighting);
  }

  private void revertInclusion(PooledTransaction entry, Sighting inclusion) {
    entry.inclusion = Optional.empty();
    entry.firstReportedNs = OptionalLong.empty();
    entry.commitment = "";
    String reason = "the fork of slot " + inclusion.slot() + " was dropped";
    history.dropped(entry.signature, entry.retriesEnded ? reason : reason + "; resending");
    if (!entry.retriesEnded) {
      boolean _ = sender.resume(entry.signature);
    }
  }

  private void endRetries(PooledTransaction entry) {
    if (!entry.retriesEnded) {
      entry.retriesEnded = true;
      boolean _ = sender.rest(entry.signature);
    }
  }

  /// Ends the retries that are past their last slot, and abandons transactions that timed out.
  synchronized void applyDeadlines(SlotEstimate estimate, long nowNs) {
    boolean isOutage = nowNs - lastRpcResponseNs >= OUTAGE_TIMEOUT_NS;
    for (PooledTransaction entry : List.copyOf(entries.values())) {
      long slotsPast = entry.slotsPastRetries(estimate.latest(), skippedSlots);
      boolean isUnlimited = entry.lastRetrySlot == PooledTransaction.UNKNOWN;
      boolean isIncluded = entry.inclusion.isPresent();
      if (slotsPast > 0 && (isIncluded || nowNs - entry.firstAttemptUntilNs >= 0)) {
        endRetries(entry);
      }
      if (!isIncluded && isOutage && entry.abandonSlot < estimate.earliest()) {
        abandon(entry, "its last valid slot has passed, and no RPC node reports its status");
      } else if (!isIncluded
          && slotsPast > NONCE_LINGER_SLOTS
          && entry.lifetime instanceof Lifetime.OfNonce) {
        abandon(entry, "not resent after 150 blocks; it can land until its nonce is advanced");
      } else if (nowNs - entry.addedNs > (isUnlimited ? MAX_NONCE_AGE.toNanos() : MAX_AGE_NS)) {
        abandon(entry, "timed out: the RPC node reported neither finality nor expiry");
      }
    }
  }

  private void abandon(PooledTransaction entry, String reason) {
    entries.remove(entry.signature);
    history.givenUp(entry.signature, "UNKNOWN: " + reason);
    boolean _ = sender.cancel(entry.signature);
  }

  /// Returns the next batch of signatures whose status is due, and marks them as polled at `nowNs`.
  /// No signature is returned twice for the same `nowNs`.
  synchronized List<Signature> nextToPoll(long nowNs) {
    List<PooledTransaction> due =
        entries.values().stream()
            .filter(
                entry ->
                    rules.isSatisfiedBy(entry.commitment)
                        ? nowNs - entry.lastPolledNs >= LANDED_POLL_INTERVAL_NS
                        : entry.lastPolledNs != nowNs)
            .limit(StatusCache.MAX_SIGNATURES)
            .toList();
    for (PooledTransaction entry : due) {
      entry.lastPolledNs = nowNs;
      entries.putLast(entry.signature, entry);
    }
    return due.stream().map(entry -> entry.signature).toList();
  }

  /// Applies the RPC node's statuses of these signatures. An unconfirmed inclusion is reverted if
  /// the node has passed its slot and has no status for the transaction.
  synchronized void onStatuses(
      List<Signature> signatures, ClusterRpc.Statuses statuses, long nowNs) {
    lastRpcResponseNs = nowNs;
    for (int i = 0; i < signatures.size(); i++) {
      PooledTransaction entry = entries.get(signatures.get(i));
      Optional<SignatureStatus> status = statuses.each().get(i);
      if (entry != null && status.isPresent()) {
        onStatus(entry, status.get(), nowNs);
      } else if (entry != null && entry.inclusion.isPresent() && !entry.isConfirmed()) {
        Sighting inclusion = entry.inclusion.get();
        int replaySlots = inclusion.via() == Sighting.Via.TURBINE ? REPLAY_SLOTS : 0;
        if (statuses.slot() >= inclusion.slot() + replaySlots) {
          revertInclusion(entry, inclusion);
        }
      }
    }
  }

  private void onStatus(PooledTransaction entry, SignatureStatus status, long nowNs) {
    if (entry.isConfirmed() && status.commitment().equals("processed")) {
      return; // a stale status from a lagging node after a failover
    }
    long reportedNs = entry.firstReportedNs.orElse(nowNs);
    entry.firstReportedNs = OptionalLong.of(reportedNs);
    if (receivesBlocks && entry.inclusion.isEmpty() && nowNs - reportedNs < TURBINE_GRACE_NS) {
      return;
    }
    boolean isOtherBlock =
        entry
            .inclusion
            .filter(
                previous ->
                    previous.slot() != status.slot()
                        || (previous.via() == Sighting.Via.RPC
                            && !previous.error().equals(status.error())))
            .isPresent();
    if (isOtherBlock) {
      history.dropped(entry.signature, "it landed in slot " + status.slot() + " instead");
    }
    recordInclusion(entry, new Sighting(status.slot(), Sighting.Via.RPC, nowNs, status.error()));
    entry.commitment = status.commitment();
    history.reached(entry.signature, status.commitment());
    if (status.commitment().equals("finalized")) {
      entries.remove(entry.signature);
      boolean _ = sender.landed(entry.signature);
    }
  }

  /// Maps each blockhash or nonce to its horizon, a slot by which it certainly existed. That is the
  /// lowest `horizonSlot` of its transactions that are neither included nor expired.
  synchronized Map<Lifetime, Long> horizons() {
    Map<Lifetime, Long> horizons = new LinkedHashMap<>();
    for (PooledTransaction entry : entries.values()) {
      if (entry.inclusion.isEmpty() && entry.expiredAtSlot == PooledTransaction.UNKNOWN) {
        horizons.merge(entry.lifetime, entry.horizonSlot, Math::min);
      }
    }
    return horizons;
  }

  /// Applies the height of the confirmed block at `slot`, and marks all transactions whose
  /// blockhash is too old for that height as expired.
  synchronized void onBlockHeight(long slot, long blockHeight) {
    skippedSlots = slot - blockHeight;
    for (PooledTransaction entry : entries.values()) {
      if (entry.skippedAtSubmission == PooledTransaction.UNKNOWN && slot >= entry.submittedSlot) {
        entry.skippedAtSubmission = skippedSlots;
      }
      if (entry.lifetime instanceof Lifetime.OfBlockhash && slot >= entry.horizonSlot) {
        entry.lastValidBlockHeight =
            Math.min(entry.lastValidBlockHeight, blockHeight + Lifetime.MAX_PROCESSING_AGE);
      }
      if (blockHeight > entry.lastValidBlockHeight) {
        markExpired(entry, slot);
      }
    }
  }

  /// Marks all transactions with this blockhash or nonce as expired, after the RPC node reported it
  /// as invalid at the confirmed `slot`.
  synchronized void onExpiredLifetime(Lifetime lifetime, long slot) {
    for (PooledTransaction entry : entries.values()) {
      if (entry.lifetime.equals(lifetime)) {
        markExpired(entry, slot);
      }
    }
  }

  private void markExpired(PooledTransaction entry, long slot) {
    entry.expiredAtSlot = Math.min(entry.expiredAtSlot, slot);
    endRetries(entry);
  }

  /// Returns the next batch of transactions that can no longer land. The caller must still check
  /// whether they landed earlier.
  synchronized List<PooledTransaction> expiryCandidates() {
    return entries.values().stream()
        .filter(entry -> entry.inclusion.isEmpty())
        .filter(entry -> entry.expiredAtSlot != PooledTransaction.UNKNOWN)
        .limit(StatusCache.MAX_SIGNATURES)
        .toList();
  }

  /// Reports one of the [#expiryCandidates] as expired after the RPC node did not find it. Does
  /// nothing if that node had not yet reached the slot at which the transaction expired.
  ///
  /// @param contextSlot the context slot of the response that had no status
  /// @param evidence describes the failed lookup, for the history
  /// @return whether the transaction was reported
  synchronized boolean expire(PooledTransaction entry, long contextSlot, String evidence) {
    if (contextSlot < entry.expiredAtSlot
        || entry.inclusion.isPresent()
        || !entries.remove(entry.signature, entry)) {
      return false;
    }
    history.expired(entry.signature, "EXPIRED: " + entry.lifetime.expiryReason() + "; " + evidence);
    boolean _ = sender.expire(entry.signature);
    return true;
  }
}
