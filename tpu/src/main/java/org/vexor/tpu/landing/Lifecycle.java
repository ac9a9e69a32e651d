package org.vexor.tpu.landing;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.SignatureStatus;
import org.vexor.tpu.client.TpuClient;
import org.vexor.tpu.history.Sighting;
import org.vexor.tpu.history.Stage;
import org.vexor.tpu.history.TransactionHistory;
import org.vexor.tpu.history.TransactionOutcome;
import org.vexor.tpu.history.TransactionStory;
import org.vexor.tpu.send.SendRequest;
import org.vexor.tpu.send.Submission;
import org.vexor.tpu.send.TransactionSender;

/// The state transitions of a transaction. Each keeps the sender, the history, the caller's outcome
/// and the counters consistent. [TransactionPool] decides when they happen, and holds its lock.
///
/// ```
///           begin             include              onStatus
/// request ─────────▶ pending ─────────▶ included ──────────▶ executed ──▶ SUCCEEDED, FAILED
///  │  │               │   ▲    drop        │ │                  │
///  │  ▼               │   └────────────────┴─│──────────────────┘
///  │ SENT_ONCE        ▼                      ▼
///  ▼                 EXPIRED, NO_HISTORY,   INCLUDED (no RPC node)
/// REJECTED           RETRIES_EXHAUSTED                any state ──▶ EVICTED, TIMED_OUT, CLOSED
/// ```
///
/// Whether a transaction is being resent is not a state: [PooledTransaction#shouldSend] derives it.
final class Lifecycle {
  private final TpuClient client;
  private final TransactionSender sender;
  private final TransactionHistory history;
  private final Outcomes outcomes;
  private final LongAdder overflows = new LongAdder();

  Lifecycle(TpuClient client, Outcomes outcomes) {
    this.client = client;
    this.sender = client.sender();
    this.history = client.history();
    this.outcomes = outcomes;
  }

  /// Refuses a request before it reaches the sender.
  Submission refuse(SendRequest request, Submission refusal) {
    boolean _ = history.refused(request.signature(), refusal.name());
    return counted(refusal);
  }

  /// Whether a request has the first signature of a pending transaction, and invalid signatures.
  /// Anyone can submit such bytes, so they must not displace a copy that is being sent once.
  boolean isInvalidDuplicate(SendRequest request) {
    return history
            .find(request.signature())
            .filter(story -> !story.stage().isSendingStopped())
            .isPresent()
        && !PooledTransaction.hasValidSignatures(request.transaction());
  }

  boolean wasIncluded(Signature signature) {
    return history.find(signature).flatMap(TransactionStory::inclusion).isPresent();
  }

  /// Sends a transaction that the pool will track.
  Submission begin(SendRequest request) {
    boolean _ = sender.cancel(request.signature()); // an earlier copy that is being sent once
    // An earlier submission may have timed out in a block whose fork was dropped since.
    if (history.find(request.signature()).filter(Lifecycle::isInUnconfirmedBlock).isPresent()) {
      history.dropped(request.signature(), "submitted again");
    }
    return submitWithNewHistory(request, each -> client.submit(withoutSlotLimit(each)));
  }

  /// Replaces a history that has ended. A refusal must not hide that an earlier copy may still
  /// land.
  private Submission submitWithNewHistory(
      SendRequest request, Function<SendRequest, Submission> submit) {
    Signature signature = request.signature();
    Optional<TransactionStory> unresolved =
        history.find(signature).filter(story -> story.stage() == Stage.ENDED);
    history.forgetIfEnded(signature);
    Submission submission = counted(submit.apply(request));
    if (unresolved.isPresent()
        && submission != Submission.ACCEPTED
        && submission != Submission.DUPLICATE) {
      history.forgetIfEnded(signature);
      boolean _ = history.accepted(signature);
      history.abandoned(signature, unresolved.get().reason());
    }
    return submission;
  }

  private static boolean isInUnconfirmedBlock(TransactionStory story) {
    return story.inclusion().isPresent() && story.outcome() instanceof TransactionOutcome.Unknown;
  }

  /// Sends a transaction that the pool will not track.
  Submission sendOnce(SendRequest request) {
    return submitWithNewHistory(request, this::submitOnce);
  }

  private Submission submitOnce(SendRequest request) {
    boolean isNew = history.accepted(request.signature());
    Submission submission = sender.submitOnce(withoutSlotLimit(request));
    if (submission == Submission.ACCEPTED) {
      outcomes.count(EndReason.SENT_ONCE);
      overflows.add(request.retries() > 0 ? 1 : 0);
      history.find(request.signature()).ifPresent(history::settled);
    } else if (submission == Submission.DUPLICATE) {
      boolean _ = sender.replace(request) && sender.resend(request.signature());
    } else if (isNew) {
      history.rejected(request.signature(), submission.name());
    }
    return submission;
  }

  private Submission counted(Submission submission) {
    if (submission != Submission.ACCEPTED && submission != Submission.DUPLICATE) {
      outcomes.count(EndReason.REJECTED);
    }
    return submission;
  }

  /// The sender would end a transaction by the estimated slot, which says nothing about its block
  /// height.
  private static SendRequest withoutSlotLimit(SendRequest request) {
    return new SendRequest(
        request.signature(),
        request.transaction(),
        SendRequest.NO_LIMIT,
        request.priority(),
        request.targets(),
        request.retries(),
        request.connection());
  }

  /// The number of transactions that asked for retries and were sent only once.
  long overflows() {
    return overflows.sum();
  }

  /// Starts a new history and outcome if the outcome was reported as unknown, and returns whether
  /// it was.
  boolean reopen(PooledTransaction entry) {
    if (!entry.isReportedUnknown()) {
      return false;
    }
    outcomes.withdraw(entry);
    history.forgetIfEnded(entry.signature);
    boolean _ = history.accepted(entry.signature);
    return true;
  }

  /// Gives the sender the bytes of `entry` and the retries of `request`, and sends if `isSending`.
  void resubmit(PooledTransaction entry, SendRequest request, boolean isSending) {
    boolean _ =
        sender.replace(
            SendRequest.of(entry.signature, entry.bytes, SendRequest.NO_LIMIT)
                .withRetries(request.retries()));
    setSending(entry, isSending);
    // Send explicitly, because resuming sends nothing if no retry is left.
    boolean _ = sender.resend(entry.signature);
  }

  /// Pauses the retries, or resumes them with an attempt.
  void setSending(PooledTransaction entry, boolean isSending) {
    if (entry.isPaused == isSending) {
      entry.isPaused = !isSending;
      boolean _ = isSending ? sender.resume(entry.signature) : sender.pause(entry.signature);
    }
  }

  void include(PooledTransaction entry, Sighting sighting) {
    entry.inclusion = Optional.of(sighting);
    boolean _ = history.seen(entry.signature, sighting);
  }

  /// Reverts an inclusion.
  void drop(PooledTransaction entry, String reason) {
    entry.inclusion = Optional.empty();
    entry.otherInclusion = Optional.empty();
    entry.firstReportedNs = OptionalLong.empty();
    entry.commitment = "";
    outcomes.withdraw(entry);
    history.dropped(entry.signature, reason);
  }

  /// Records an execution result.
  ///
  /// @param isOutcome whether its commitment is the one that the caller waits for
  void onStatus(PooledTransaction entry, SignatureStatus status, boolean isOutcome, long nowNs) {
    if (entry.inclusion.filter(previous -> contradicts(status, previous)).isPresent()) {
      drop(entry, "it landed in slot " + status.slot() + " instead");
    }
    LongFunction<Sighting> at =
        ns -> new Sighting(status.slot(), Sighting.Via.RPC, ns, status.error());
    entry.inclusion = Optional.of(at.apply(entry.inclusion.map(Sighting::atNs).orElse(nowNs)));
    // The landing time excludes the wait for the block from turbine.
    boolean _ = history.seen(entry.signature, at.apply(entry.firstReportedNs.orElse(nowNs)));
    entry.commitment = status.commitment();
    history.recordCommitment(entry.signature, status.commitment());
    if (isOutcome) {
      if (entry.isReportedUnknown()) {
        outcomes.withdraw(entry);
      }
      outcomes.report(entry, TransactionOutcome.of(status));
    }
  }

  private static boolean contradicts(SignatureStatus status, Sighting previous) {
    return previous.slot() != status.slot()
        || (previous.via() == Sighting.Via.RPC && !previous.error().equals(status.error()));
  }

  /// Tells the caller to stop waiting. The transaction stays tracked, and is resent if it can land.
  void reportUnknown(PooledTransaction entry, String reason) {
    history.abandoned(entry.signature, "UNKNOWN: " + reason);
    outcomes.report(entry, new TransactionOutcome.Unknown(reason));
  }

  /// Ends a transaction that the pool has removed.
  void end(PooledTransaction entry, EndReason reason, String detail) {
    outcomes.count(reason);
    switch (reason) {
      case SUCCEEDED, FAILED -> client.settled(entry.signature);
      case EXPIRED -> {
        client.expired(entry.signature, "EXPIRED: " + detail);
        outcomes.report(entry, new TransactionOutcome.Expired(detail));
      }
      default -> {
        client.abandon(entry.signature, "UNKNOWN: " + detail);
        outcomes.report(entry, new TransactionOutcome.Unknown(detail));
      }
    }
    history.settled(finalStory(entry, reason == EndReason.EXPIRED, detail));
  }

  /// The pool decides the outcome: the history may have evicted the transaction, or ended it as
  /// unknown before its expiry was proved.
  private TransactionStory finalStory(PooledTransaction entry, boolean isExpired, String detail) {
    Optional<TransactionStory> story = history.find(entry.signature);
    boolean isIncluded = entry.inclusion.isPresent();
    return new TransactionStory(
        entry.signature,
        isIncluded ? Stage.SEEN : isExpired ? Stage.EXPIRED : Stage.ENDED,
        story.map(TransactionStory::acceptedNs).orElse(entry.submittedNs),
        story.map(TransactionStory::attempts).orElse(List.of()),
        story.flatMap(TransactionStory::inclusion).or(() -> entry.inclusion),
        isIncluded ? "" : (isExpired ? "EXPIRED: " : "UNKNOWN: ") + detail,
        entry.commitment,
        story.map(TransactionStory::dropped).orElse(List.of()));
  }
}
