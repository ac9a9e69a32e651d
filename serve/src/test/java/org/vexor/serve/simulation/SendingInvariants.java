package org.vexor.serve.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.SignatureStatus;
import org.vexor.solana.transaction.Transaction;
import org.vexor.tpu.history.HistoryListener.Step;
import org.vexor.tpu.history.TransactionOutcome;
import org.vexor.tpu.history.TransactionStory;
import org.vexor.tpu.landing.SendTransactionService;
import org.vexor.tpu.leader.SlotClock;

/// The guarantees that a [SendingSimulation] checks: an accepted transaction is resent for as long
/// as it can land and not much longer, and every reported result is true.
final class SendingInvariants {
  private static final long SECOND_NS = 1_000_000_000L;

  /// The retry interval of 2 s, plus the sender's ticks.
  private static final long MAX_RETRY_GAP_NS = 2_400_000_000L;

  /// How long a block that is not confirmed may pause the retries.
  private static final long MAX_PAUSE_NS = 6 * SECOND_NS;

  /// Retries may pause once no source has reported a slot for this long.
  private static final long BLIND_NS = 60 * SECOND_NS;

  /// The time in which the sender must have recovered from a fault.
  private static final long RECOVERY_NS = 3 * SECOND_NS;

  /// How far the sender's count of received blocks may be off, because of dead forks.
  private static final int FORK_BLOCKS = 4;

  /// For how many blocks an expired transaction may be resent if only a faulty RPC node can tell.
  /// That node may be stuck instead of stalled, so its word counts only after another lifetime.
  private static final int MAX_LATE_BLOCKS = 400;

  /// A blockhash with this many blocks left is still valid after an outage of the RPC node.
  private static final int MIN_OBSERVED_BLOCKS = 50;

  private final ExecutingChain chain;
  private final SendingFaults faults;
  private final Map<Signature, Submitted> submitted = new LinkedHashMap<>();
  private long newestReportedSlot;
  private long lastSlotNs;
  private long lastBlindNs;

  /// The newest slot of a block that the sender did not receive.
  private long lastMissedSlot = -1;

  /// A submitted transaction.
  static final class Submitted {
    final Transaction transaction;

    /// Whether all leaders ignore it, as if its fee were too low.
    final boolean isIgnored;

    /// The block after which it is valid for 150 blocks.
    private final ExecutingChain.Block origin;

    private final long submittedHeight;
    private final long submittedNs;
    private CompletableFuture<TransactionOutcome> outcome = new CompletableFuture<>();

    /// For how many slots the sender had heard of no new one, at the submission.
    private long unreportedSlots;

    private long excusedUntilNs;
    private boolean hasLanded;
    private boolean isExpired;

    private Submitted(
        Transaction transaction,
        boolean isIgnored,
        ExecutingChain.Block origin,
        long height,
        long nowNs) {
      this.transaction = transaction;
      this.isIgnored = isIgnored;
      this.origin = origin;
      submittedHeight = height;
      submittedNs = nowNs;
      excusedUntilNs = nowNs;
    }

    private boolean usesNonce() {
      return transaction.message().recentBlockhash().equals(ExecutingChain.NONCE);
    }

    private long lastValidHeight() {
      return origin.height() + ExecutingChain.MAX_BLOCKHASH_AGE;
    }
  }

  SendingInvariants(ExecutingChain chain, SendingFaults faults) {
    this.chain = chain;
    this.faults = faults;
  }

  void onSubmitting(Transaction transaction, boolean isIgnored, ExecutingChain.Block origin) {
    Signature signature = transaction.signatures().getFirst();
    var request =
        new Submitted(transaction, isIgnored, origin, chain.tip().height(), faults.nowNs());
    request.hasLanded = isOld(signature) || chain.tip().findBlockWith(signature).isPresent();
    request.unreportedSlots = (faults.nowNs() - lastSlotNs) / SlotClock.DEFAULT_SLOT_NS;
    submitted.put(signature, request);
  }

  private boolean isOld(Signature signature) {
    return chain.oldBlock.errors().containsKey(signature);
  }

  void onSubmitted(Signature signature, CompletableFuture<TransactionOutcome> outcome) {
    get(signature).outcome = outcome;
  }

  Submitted get(Signature signature) {
    return Objects.requireNonNull(submitted.get(signature));
  }

  void onBlock(ExecutingChain.Block block, boolean isReceived) {
    lastMissedSlot = isReceived ? lastMissedSlot : block.slot();
    long reportedSlot =
        block.slot() - (faults.has(Provider.Limit.FAR_BEHIND) ? Provider.FAR_BEHIND_SLOTS : 0);
    if (reportedSlot > newestReportedSlot && (isReceived || !faults.isRpcDown())) {
      newestReportedSlot = reportedSlot;
      lastSlotNs = faults.nowNs();
    }
    if (!block.isDead()) {
      for (Signature signature : block.errors().keySet()) {
        assertFalse(get(signature).isExpired, "an expired transaction landed");
        get(signature).hasLanded = true;
      }
    }
  }

  void onStep(Signature signature, Step step) {
    Submitted request = get(signature);
    long nowNs = faults.nowNs();
    switch (step) {
      case QUEUED -> {
        request.excusedUntilNs = Math.max(request.excusedUntilNs, nowNs);
        long lateBlocks =
            chain.tip().height() - Math.max(request.lastValidHeight(), request.submittedHeight);
        // The blockhash of a dead block can reappear in a later one.
        // The blocks of a durable nonce are counted from an estimated slot.
        boolean isAgeKnown =
            lastMissedSlot < request.origin.slot()
                && !request.origin.isDead()
                && !isOld(signature)
                && !request.usesNonce();
        // Both the estimate and its margin grow while no slot is reported, even if none is made.
        long maxLateBlocks = MAX_LATE_BLOCKS + maxLagSlots() + 2 * request.unreportedSlots;
        assertTrue(
            lateBlocks <= (isAgeKnown ? FORK_BLOCKS : maxLateBlocks),
            () ->
                "resent %d blocks after its expiry, nonce %b"
                    .formatted(lateBlocks, request.usesNonce()));
      }
      case SEEN -> request.excusedUntilNs = nowNs + MAX_PAUSE_NS;
      case DROPPED -> request.excusedUntilNs = nowNs;
      case EXPIRED -> {
        assertFalse(request.hasLanded, "a transaction reported as expired is in the chain");
        assertTrue(
            !request.usesNonce() || chain.isCancelled(signature, faults.slot()),
            "a transaction whose nonce is unused was reported as expired");
        request.isExpired = true;
      }
      default -> {}
    }
  }

  private int maxLagSlots() {
    return faults.everHas(Provider.Limit.FAR_BEHIND) ? Provider.FAR_BEHIND_SLOTS : 0;
  }

  /// Checks the retries and the slot estimate.
  void afterStep(SendTransactionService service) {
    long nowNs = faults.nowNs();
    boolean missesPolls = faults.isRpcDown() || faults.has(Provider.Limit.RATE);
    // A simulated epoch lasts only 51 s, for which a rate limit can delay its schedule. The
    // node then knows no leaders, and cannot verify shreds.
    boolean lacksSchedule =
        faults.has(Provider.Limit.RATE)
            && service.plan().problems().toString().contains("no leader schedule");
    lastMissedSlot = lacksSchedule ? faults.slot() : lastMissedSlot;
    if ((lacksSchedule && service.plan().targets().isEmpty())
        || (missesPolls && nowNs - lastSlotNs > BLIND_NS - RECOVERY_NS)) {
      lastBlindNs = nowNs;
    }
    submitted.forEach(
        (signature, request) -> {
          long gapNs = nowNs - Math.max(request.excusedUntilNs, lastBlindNs + RECOVERY_NS);
          assertFalse(
              gapNs > MAX_RETRY_GAP_NS && canLand(request),
              () -> describeStop(service, signature, request));
        });
    if (faults.healthyNs() > RECOVERY_NS) {
      long estimate = service.plan().estimate().orElseThrow().slot();
      assertTrue(Math.abs(estimate - faults.slot()) <= 5, () -> "estimated slot " + estimate);
    }
  }

  private String describeStop(
      SendTransactionService service, Signature signature, Submitted request) {
    TransactionStory story = service.history().find(signature).orElseThrow();
    return "not resent although it can land for %d more blocks: %s '%s', last sent at slot %d, nonce %b, estimate %s"
        .formatted(
            request.lastValidHeight() - chain.tip().height(),
            story.stage(),
            story.reason(),
            story.attempts().getLast().slot(),
            request.usesNonce(),
            service.plan().estimate());
  }

  private boolean canLand(Submitted request) {
    // As in Agave, the 150 blocks of a durable nonce begin at the RPC node's height.
    int toleranceBlocks = FORK_BLOCKS + (request.usesNonce() ? SendingFaults.LAG_SLOTS : 0);
    // A node that is far behind counts the blocks of other slots.
    long height = chain.tip().height();
    if (request.usesNonce() && maxLagSlots() > 0) {
      long blocks = laggingHeight(faults.slot()) - laggingHeight(request.origin.slot());
      height = Math.max(height, request.origin.height() + blocks);
    }
    return !request.hasLanded
        && !chain.isCancelled(request.transaction.signatures().getFirst(), faults.slot())
        && !request.origin.isDead()
        && height + toleranceBlocks <= request.lastValidHeight();
  }

  private long laggingHeight(long slot) {
    return chain.newestBlock(slot - maxLagSlots(), false).height();
  }

  /// Checks that each cached status, at any commitment, has the execution result of its block.
  void checkStatuses(SendTransactionService service) {
    for (Signature signature : submitted.keySet()) {
      service
          .cachedStatus(signature)
          .ifPresent(
              status ->
                  assertEquals(
                      expectedError(
                          chain.blocks.getOrDefault(status.slot(), chain.oldBlock), signature),
                      status.error()));
    }
  }

  private static Optional<String> expectedError(ExecutingChain.Block block, Signature signature) {
    String expectedError = block.errors().get(signature);
    assertNotNull(expectedError, "the reported block must contain the transaction");
    return expectedError.isEmpty() ? Optional.empty() : Optional.of('"' + expectedError + '"');
  }

  /// Checks the outcomes that the callers got, and the history.
  void checkOutcomes(SendTransactionService service) {
    submitted.forEach(
        (signature, request) -> {
          assertTrue(request.outcome.isDone(), "a caller has no outcome");
          checkOutcome(signature, request, request.outcome.join());
          checkOutcome(
              signature, request, service.history().find(signature).orElseThrow().outcome());
        });
    assertEquals(
        submitted.size(),
        service.endCounts().values().stream().mapToLong(Long::longValue).sum(),
        "every ending must be counted");
  }

  /// An ordinary transaction must get a definite outcome from a provider that keeps up.
  private boolean mayBeUnknown(Signature signature, Submitted request) {
    if (everHasAny(
        Provider.Limit.RATE, Provider.Limit.MISSING_METHODS, Provider.Limit.FAR_BEHIND)) {
      return true;
    }
    if (request.hasLanded) {
      return isOld(signature)
          && everHasAny(Provider.Limit.NO_HISTORY, Provider.Limit.BROKEN_HISTORY);
    }
    return request.usesNonce()
        ? chain.isCancelled(signature, faults.slot())
        : request.origin.isDead()
            || request.lastValidHeight() - request.submittedHeight < MIN_OBSERVED_BLOCKS;
  }

  /// A node that is far behind reaches a nonce transaction's block only after its 150 blocks. Old
  /// bytes are searched for only once their nonce has been checked.
  private boolean mayMissNonce(Signature signature) {
    return maxLagSlots() > 0
        || (isOld(signature) && everHasAny(Provider.Limit.RATE, Provider.Limit.MISSING_METHODS));
  }

  private boolean everHasAny(Provider.Limit... limits) {
    return Arrays.stream(limits).anyMatch(faults::everHas);
  }

  private void checkOutcome(Signature signature, Submitted request, TransactionOutcome outcome) {
    String commitment =
        switch (outcome) {
          case TransactionOutcome.Succeeded result -> result.commitment();
          case TransactionOutcome.Failed result -> result.commitment();
          default -> "";
        };
    if (outcome instanceof TransactionOutcome.Unknown(String reason)
        && reason.endsWith("before you sign again")) {
      assertTrue(mayBeUnknown(signature, request), reason);
    } else if (request.hasLanded
        && !(request.usesNonce() && mayMissNonce(signature) && commitment.isEmpty())) {
      ExecutingChain.Block block = chain.tip().findBlockWith(signature).orElseThrow();
      var status =
          new SignatureStatus(block.slot(), expectedError(block, signature), commitment, 0);
      assertEquals(TransactionOutcome.of(status), outcome);
      assertTrue(commitment.equals("confirmed") || commitment.equals("finalized"), commitment);
    } else if (request.usesNonce() && !request.isExpired) {
      assertEquals(
          new TransactionOutcome.Unknown(
              "not resent after 150 blocks; it can land until its nonce is advanced"),
          outcome);
    } else if (!(outcome instanceof TransactionOutcome.Expired)) {
      fail("submitted at " + request.submittedNs + " ns, and not expired: " + outcome);
    }
  }
}
