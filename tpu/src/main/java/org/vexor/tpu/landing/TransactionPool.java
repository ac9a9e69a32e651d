package org.vexor.tpu.landing;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.SignatureStatus;
import org.vexor.tpu.history.Sighting;
import org.vexor.tpu.history.TransactionOutcome;
import org.vexor.tpu.leader.SlotEstimate;

/// Tracks submitted transactions until they are finalized or have expired, as Agave's
/// send-transaction-service does. It applies blocks, RPC responses and timeouts to them; see
/// [Lifecycle] for their states. Thread-safe; it makes no RPC requests.
///
/// Expiry is reported only with an [ExpiryProof].
final class TransactionPool {
  /// The poll interval of transactions for whose outcome nobody waits any more; others are polled
  /// each slot.
  private static final long SLOW_POLL_INTERVAL_NS = 1_000_000_000L;

  /// After an outage of this length, the outcome of a transaction past its expected last slot is
  /// unknown. Without any slot for this long, retries pause.
  private static final long OUTAGE_TIMEOUT_NS = 60_000_000_000L;

  /// The age at which the outcome of any transaction with a limited number of blocks is unknown,
  /// for example because the cluster has halted. Also how long a transaction is kept after its last
  /// block.
  private static final long OUTCOME_TIMEOUT_NS = Duration.ofMinutes(30).toNanos();

  /// The age at which a transaction is removed, even if it could still land.
  private static final Duration MAX_AGE = Duration.ofDays(7);

  /// If this node receives blocks, how long an RPC status is ignored so that turbine's inclusion is
  /// recorded first. An RPC node reports a transaction before its block is complete.
  private static final long TURBINE_GRACE_NS = 2_000_000_000L;

  /// How many slots the RPC node must be past a block received from turbine before a missing status
  /// means that the fork was dropped. An RPC node may report a slot before it has replayed the
  /// whole block.
  private static final int REPLAY_SLOTS = 4;

  /// A confirmed status leaves an RPC node's cache only this many slots after it was finalized
  /// (Agave's `MAX_CACHE_ENTRIES`).
  private static final int STATUS_CACHE_SLOTS = 300;

  /// For how many blocks after its last retry a transaction is still tracked, if its expiry cannot
  /// be proved.
  private static final int LINGER_BLOCKS = 16;

  private final Admission admission;
  private final RetryScheduler scheduler;
  private final Lifecycle lifecycle;
  private final RecentBlocks blocks;
  private final SendOptions sendOptions;
  private final Evidence evidence;
  private final PoolEntries entries;

  /// The proofs of the tracked transactions, and of those that have ended since the last review.
  private final Map<Lifetime, ExpiryProof> proofs = new HashMap<>();

  /// When the RPC node last answered all requests or, without one, a block arrived; or when the
  /// pool last ceased to be empty.
  private long lastResponseNs;

  private long confirmedHeight;
  private boolean areLeadersUnknown;

  /// The sources that report inclusions.
  enum Evidence {
    RPC,
    BLOCKS,
    RPC_AND_BLOCKS
  }

  TransactionPool(
      Admission admission, RecentBlocks blocks, SendOptions sendOptions, Evidence evidence) {
    this.admission = admission;
    this.blocks = blocks;
    this.sendOptions = sendOptions;
    this.evidence = evidence;
    scheduler = admission.scheduler;
    lifecycle = admission.lifecycle;
    entries = admission.tracked;
  }

  synchronized Submission refuse(SendRequest request, Submission refusal, long nowNs) {
    return lifecycle.refuse(request, refusal, nowNs);
  }

  /// Sends a transaction, unless [Admission] refuses it.
  ///
  /// @param isAwaited whether a caller receives the outcome
  synchronized Submission submit(
      SendRequest request, SlotEstimate estimate, boolean isAwaited, long nowNs) {
    Optional<Submission> refusal = admission.refusal(request);
    if (refusal.isPresent()) {
      return lifecycle.refuse(request, refusal.get(), nowNs);
    }
    PooledTransaction previous = entries.get(request.signature());
    if (previous != null) {
      return resubmit(previous, request, estimate, nowNs);
    }
    lastResponseNs = entries.isEmpty() ? nowNs : lastResponseNs;
    return admission.submit(
        request,
        (delivery, isTracked) -> {
          Function<Lifetime, ExpiryProof> proofOf = isTracked ? this::proofOf : ExpiryProof::new;
          var entry =
              new PooledTransaction(request, estimate, blocks, sendOptions, proofOf, delivery);
          entry.isAwaited = isAwaited;
          entry.onSubmitted(request, estimate.slot(), nowNs);
          return entry;
        },
        nowNs);
  }

  private ExpiryProof proofOf(Lifetime lifetime) {
    return proofs.computeIfAbsent(lifetime, ExpiryProof::new);
  }

  private Submission resubmit(
      PooledTransaction previous, SendRequest request, SlotEstimate estimate, long nowNs) {
    Submission submission = lifecycle.reopen(previous) ? Submission.ACCEPTED : Submission.DUPLICATE;
    PooledTransaction entry = previous;
    if (previous.inclusion.isEmpty() && previous.yieldsTo(request.transaction())) {
      Delivery delivery = previous.delivery;
      entry =
          new PooledTransaction(request, estimate, blocks, sendOptions, this::proofOf, delivery);
      entry.isAwaited = previous.isAwaited;
      entry.outcome = previous.outcome;
      scheduler.remove(previous);
      entries.put(entry);
    }
    entry.onSubmitted(request, estimate.slot(), nowNs);
    entry.delivery.isPaused = !shouldSend(entry, nowNs);
    scheduler.submit(entry, request.retries(), scheduler.leaders(), nowNs);
    return submission;
  }

  /// Starts the retries that are due.
  synchronized void retry(long nowNs) {
    scheduler.doWork(nowNs);
  }

  private boolean shouldSend(PooledTransaction entry, long nowNs) {
    return entry.shouldSend(blocks.chain(), confirmedHeight, areLeadersUnknown, nowNs);
  }

  private void updateRetries(PooledTransaction entry, long nowNs) {
    if (shouldSend(entry, nowNs)) {
      scheduler.resume(entry, nowNs);
    } else if (!entry.delivery.isPaused) {
      scheduler.pause(entry);
    }
  }

  private void end(PooledTransaction entry, EndReason reason, String detail) {
    entries.remove(entry.signature);
    lifecycle.finish(entry, lifecycle.stopTracking(entry, reason, detail));
  }

  /// Rules out the expiry of a tracked transaction.
  synchronized void onAlreadyProcessed(Signature signature) {
    PooledTransaction entry = entries.get(signature);
    if (entry != null) {
      entry.hasLanded = true;
    }
  }

  synchronized void stopRetries(Signature signature, long nowNs) {
    PooledTransaction entry = entries.get(signature);
    if (entry != null) {
      entry.isStopped = true;
      updateRetries(entry, nowNs);
    }
  }

  synchronized void close() {
    admission.close();
    List.copyOf(entries.values())
        .forEach(entry -> end(entry, EndReason.CLOSED, "the sender was closed"));
  }

  /// Returns the outcome of a tracked transaction; empty if there is none with this signature.
  synchronized Optional<CompletableFuture<TransactionOutcome>> outcome(Signature signature) {
    return Optional.ofNullable(entries.get(signature)).map(entry -> entry.outcome);
  }

  /// The number of transactions for which a caller still waits.
  synchronized int unconfirmedCount() {
    return (int) entries.values().stream().filter(entry -> entry.reported.isEmpty()).count();
  }

  /// Pauses the retries of the transactions in a received block. Their execution results are
  /// unknown until the RPC node reports them.
  synchronized void onBlock(long slot, List<Signature> signatures, long nowNs) {
    lastResponseNs = evidence == Evidence.BLOCKS ? nowNs : lastResponseNs;
    if (entries.isEmpty() || blocks.isSkipped(slot)) {
      return;
    }
    var sighting = new Sighting(slot, Sighting.Via.TURBINE, nowNs, Optional.empty());
    for (Signature signature : signatures) {
      PooledTransaction entry = entries.get(signature);
      if (entry != null && entry.inclusion.isEmpty()) {
        lifecycle.include(entry, sighting);
        updateRetries(entry, nowNs);
      } else if (entry != null && entry.inclusion.get().slot() != slot) {
        entry.otherInclusion = Optional.of(sighting);
      }
    }
  }

  /// Applies the received blocks and the timeouts to every transaction, and pauses or resumes its
  /// retries.
  synchronized void review(Optional<SlotEstimate> estimate, long nowNs) {
    areLeadersUnknown =
        estimate
            .filter(slot -> slot.basis() == SlotEstimate.Basis.COASTING)
            .filter(slot -> slot.ageNs() > OUTAGE_TIMEOUT_NS)
            .isPresent();
    long earliestSlot = estimate.map(SlotEstimate::earliest).orElse(0L);
    ChainView chain = blocks.chain();
    for (PooledTransaction entry : List.copyOf(entries.values())) {
      while (entry.inclusion.filter(block -> isDropped(block.slot(), chain)).isPresent()) {
        dropInclusion(entry);
      }
      entry.reviewUnreportedSlot(chain, blocks);
      if (!endIfFinished(entry, chain, nowNs)) {
        updateRetries(entry, nowNs);
        if (entry.reported.isEmpty()) {
          timeout(entry, chain, earliestSlot, nowNs)
              .ifPresent(reason -> lifecycle.reportUnknown(entry, reason));
        }
      }
    }
    admission.review(chain, confirmedHeight, nowNs);
    proofs.clear();
    entries.values().forEach(entry -> proofs.put(entry.lifetime, entry.proof));
  }

  private boolean isDropped(long slot, ChainView chain) {
    return blocks.isSkipped(slot)
        || (evidence == Evidence.BLOCKS && chain.skips(slot) && chain.isSettled(slot));
  }

  private void dropInclusion(PooledTransaction entry) {
    long slot = entry.inclusion.orElseThrow().slot();
    Optional<Sighting> other = entry.otherInclusion;
    boolean resends = other.isEmpty() && entry.hasBlocksLeft(blocks.chain(), confirmedHeight);
    lifecycle.drop(
        entry, "the fork of slot " + slot + " was dropped" + (resends ? "; resending" : ""));
    other.ifPresent(sighting -> lifecycle.include(entry, sighting));
  }

  /// Ends a transaction for which no RPC result can be expected, and returns whether it did.
  private boolean endIfFinished(PooledTransaction entry, ChainView chain, long nowNs) {
    Optional<String> exhaustion =
        entry.blocksLeft(chain, confirmedHeight) < -LINGER_BLOCKS
            ? entry.exhaustionReason(evidence != Evidence.BLOCKS)
            : Optional.empty();
    entry.lastValidNs = entry.hasBlocksLeft(chain, confirmedHeight) ? nowNs : entry.lastValidNs;
    if (evidence == Evidence.BLOCKS
        && entry.inclusion.filter(block -> chain.isSettled(block.slot())).isPresent()) {
      end(entry, EndReason.INCLUDED, "it is in a block, but only an RPC node knows its result");
    } else if (exhaustion.isPresent()) {
      end(entry, EndReason.RETRIES_EXHAUSTED, exhaustion.get());
    } else if (nowNs - entry.lastValidNs > OUTCOME_TIMEOUT_NS
        || nowNs - entry.submittedNs > MAX_AGE.toNanos()) {
      end(
          entry,
          EndReason.TIMED_OUT,
          "timed out: the RPC node reported neither finality nor expiry");
    }
    return entries.get(entry.signature) == null;
  }

  /// Returns why the caller should stop waiting for the outcome, if it should.
  private Optional<String> timeout(
      PooledTransaction entry, ChainView chain, long earliestSlot, long nowNs) {
    long silenceNs = nowNs - lastResponseNs;
    if (silenceNs >= OUTAGE_TIMEOUT_NS && evidence == Evidence.BLOCKS) {
      return Optional.of("no block has arrived for 60 s");
    }
    if (silenceNs >= OUTAGE_TIMEOUT_NS && entry.expectedLastSlot < earliestSlot) {
      return Optional.of("its last valid slot has passed, and no RPC node reports its status");
    }
    return nowNs - entry.submittedNs > OUTCOME_TIMEOUT_NS
            && entry.blocksLeft(chain, confirmedHeight) != PooledTransaction.UNKNOWN
        ? Optional.of("timed out: the RPC node reported neither finality nor expiry")
        : Optional.empty();
  }

  synchronized void onResponse(long nowNs) {
    lastResponseNs = nowNs;
  }

  /// Returns the next batch of signatures whose status is due, and marks them as polled at `nowNs`.
  /// No signature is returned twice for the same `nowNs`.
  synchronized List<Signature> nextToPoll(int limit, long nowNs) {
    // The slow polls share their intervals, and so their requests.
    long interval = Math.floorDiv(nowNs, SLOW_POLL_INTERVAL_NS);
    List<PooledTransaction> due =
        entries.values().stream()
            .filter(
                entry ->
                    (entry.isAwaited && !sendOptions.isSatisfiedBy(entry.commitment))
                        ? entry.lastPolledNs != nowNs
                        : Math.floorDiv(entry.lastPolledNs, SLOW_POLL_INTERVAL_NS) != interval)
            .limit(limit)
            .toList();
    for (PooledTransaction entry : due) {
      entry.lastPolledNs = nowNs;
      entries.onPolled(entry);
    }
    return due.stream().map(entry -> entry.signature).toList();
  }

  /// Applies the RPC node's statuses of the leading signatures. An unconfirmed inclusion is
  /// reverted if the node has passed its slot and has no status for the transaction.
  synchronized void onStatuses(
      List<Signature> signatures, ClusterRpc.Statuses statuses, long nowNs) {
    for (int i = 0; i < statuses.values().size(); i++) {
      PooledTransaction entry = entries.get(signatures.get(i));
      Optional<SignatureStatus> status = statuses.values().get(i);
      if (entry != null && status.isPresent()) {
        onStatus(entry, status.get(), nowNs);
      } else if (entry != null && entry.inclusion.isPresent()) {
        onMissingStatus(entry, entry.inclusion.get(), statuses.slot(), nowNs);
      } else if (entry != null) {
        entry.onNullStatus(statuses.slot());
        if (!entry.isAwaited && entry.isExpired()) {
          endExpired(entry, "no recent block has it");
        } else if (!entry.isAwaited) {
          endIfUnobserved(entry);
        }
      }
    }
  }

  private void onMissingStatus(PooledTransaction entry, Sighting block, long slot, long nowNs) {
    int replaySlots = entry.commitment.isEmpty() ? REPLAY_SLOTS : 0;
    if (entry.isConfirmed() && slot >= block.slot() + STATUS_CACHE_SLOTS) {
      onStatus(entry, new SignatureStatus(block.slot(), block.error(), "finalized", 0), nowNs);
    } else if (!entry.isConfirmed() && slot >= block.slot() + replaySlots) {
      entry.unreportedSlot = block.slot();
      dropInclusion(entry);
      updateRetries(entry, nowNs);
    }
  }

  private void onStatus(PooledTransaction entry, SignatureStatus status, long nowNs) {
    if (entry.isConfirmed() && status.commitment().equals("processed")) {
      return; // a stale status from a lagging node after a failover
    }
    long reportedNs = entry.firstReportedNs.orElse(nowNs);
    entry.firstReportedNs = OptionalLong.of(reportedNs);
    if (evidence == Evidence.RPC_AND_BLOCKS
        && entry.inclusion.isEmpty()
        && nowNs - reportedNs < TURBINE_GRACE_NS) {
      return;
    }
    lifecycle.onStatus(entry, status, sendOptions.isSatisfiedBy(status.commitment()), nowNs);
    if (status.commitment().equals("finalized")) {
      end(entry, status.error().isEmpty() ? EndReason.SUCCEEDED : EndReason.FAILED, "");
    } else {
      updateRetries(entry, nowNs);
    }
  }

  /// Whether a transaction is in no block, and may still land.
  synchronized boolean hasPending() {
    return entries.values().stream().anyMatch(PooledTransaction::isPending);
  }

  /// The blockhashes and nonces of the pending transactions whose outcome a caller receives.
  synchronized Set<Lifetime> awaitedLifetimes() {
    return awaited()
        .filter(PooledTransaction::isPending)
        .map(entry -> entry.lifetime)
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /// The transactions that are in no block, and whose outcome a caller receives.
  private Stream<PooledTransaction> awaited() {
    return entries.values().stream().filter(entry -> entry.isAwaited && entry.inclusion.isEmpty());
  }

  /// Applies the height of the confirmed block at `slot`.
  synchronized void onBlockHeight(long slot, long blockHeight) {
    confirmedHeight = blockHeight;
    admission.entries().forEach(entry -> entry.onBlockHeight(slot, blockHeight));
    proofs.values().forEach(proof -> proof.onBlockHeight(slot, blockHeight));
  }

  /// Applies the RPC node's response for a blockhash or nonce, at `confirmed` commitment.
  synchronized void onValidity(Lifetime lifetime, Lifetime.Validity validity) {
    for (PooledTransaction entry : entries.values()) {
      if (entry.lifetime.equals(lifetime)) {
        entry.onValidity(validity);
      }
    }
  }

  /// Returns the awaited transactions whose [ExpiryProof] is complete.
  synchronized List<PooledTransaction> expiryCandidates() {
    return awaited().filter(PooledTransaction::isExpired).toList();
  }

  /// Reports [#expiryCandidates] as expired.
  ///
  /// @param lookup describes the lookup, for the history
  synchronized void expire(List<PooledTransaction> candidates, String lookup) {
    candidates.forEach(entry -> endExpired(entry, lookup));
  }

  /// Returns awaited transactions that may have landed unobserved, or before their submission.
  synchronized List<PooledTransaction> nextToSearch(int limit) {
    return awaited().filter(PooledTransaction::needsSearch).limit(limit).toList();
  }

  /// Records that a search of the history has not found these transactions.
  synchronized void onNotFound(List<PooledTransaction> searched) {
    for (PooledTransaction entry : searched) {
      entry.wasSearched = true;
      endIfUnobserved(entry);
    }
  }

  private void endIfUnobserved(PooledTransaction entry) {
    if (entry.hasEndedUnobserved() && isInNoBlock(entry)) {
      end(entry, EndReason.NO_HISTORY, entry.unobservedReason());
    }
  }

  /// Also false if the entry has been removed or replaced since the poller selected it.
  private boolean isInNoBlock(PooledTransaction entry) {
    return entry.inclusion.isEmpty() && entry.equals(entries.get(entry.signature));
  }

  private void endExpired(PooledTransaction entry, String lookup) {
    if (isInNoBlock(entry)) {
      end(entry, EndReason.EXPIRED, entry.lifetime.expiryReason() + "; " + lookup);
    }
  }
}
