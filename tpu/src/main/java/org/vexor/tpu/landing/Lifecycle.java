package org.vexor.tpu.landing;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.SignatureStatus;
import org.vexor.tpu.history.HistoryListener.Step;
import org.vexor.tpu.history.Sighting;
import org.vexor.tpu.history.Stage;
import org.vexor.tpu.history.TransactionHistory;
import org.vexor.tpu.history.TransactionOutcome;
import org.vexor.tpu.history.TransactionStory;

/// The state transitions of a transaction. Each updates its record, and reports to the history and
/// the caller. [TransactionPool] decides when they happen, and holds its lock.
///
/// ```
///           accept            include              onStatus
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
  private static final int MAX_DROPPED_SLOTS = 16;

  private final TransactionHistory history;
  private final RetryScheduler scheduler;
  private final Outcomes outcomes;

  Lifecycle(TransactionHistory history, RetryScheduler scheduler, Outcomes outcomes) {
    this.history = history;
    this.scheduler = scheduler;
    this.outcomes = outcomes;
  }

  /// Refuses a request. That must not hide an earlier copy that has landed or still may.
  Submission refuse(SendRequest request, Submission refusal, long nowNs) {
    Signature signature = request.signature();
    outcomes.count(EndReason.REJECTED);
    if (history
        .find(signature)
        .filter(story -> story.stage() != Stage.REFUSED && story.stage() != Stage.EXPIRED)
        .isEmpty()) {
      history.add(
          new TransactionStory(
              signature, Stage.REFUSED, nowNs, List.of(), Optional.empty(), refusal.name()));
      history.step(signature, Step.REFUSED, refusal.name());
    }
    return refusal;
  }

  void accept(PooledTransaction entry) {
    history.remove(entry.signature);
    history.step(entry.signature, Step.ACCEPTED, "");
  }

  /// Reports a transaction that is accepted, but not tracked.
  void onSentOnce(PooledTransaction entry) {
    outcomes.count(EndReason.SENT_ONCE);
    history.settled(entry.story());
  }

  /// Starts a new outcome if the last was reported as unknown, and returns whether it was.
  boolean reopen(PooledTransaction entry) {
    if (!entry.isReportedUnknown()) {
      return false;
    }
    outcomes.withdraw(entry);
    if (entry.isOpen()) {
      accept(entry);
    }
    return true;
  }

  void include(PooledTransaction entry, Sighting sighting) {
    entry.inclusion = Optional.of(sighting);
    String failure = sighting.error().map(error -> ", execution failed: " + error).orElse("");
    history.step(entry.signature, Step.SEEN, "slot " + sighting.slot() + failure);
  }

  /// Reverts an inclusion.
  void drop(PooledTransaction entry, String reason) {
    entry.droppedSlots =
        Stream.concat(entry.droppedSlots.stream(), entry.inclusion.map(Sighting::slot).stream())
            .skip(entry.droppedSlots.size() < MAX_DROPPED_SLOTS ? 0 : 1)
            .toList();
    entry.inclusion = Optional.empty();
    entry.otherInclusion = Optional.empty();
    entry.firstReportedNs = OptionalLong.empty();
    entry.commitment = "";
    outcomes.withdraw(entry);
    history.step(entry.signature, Step.DROPPED, reason);
  }

  /// Records an execution result.
  ///
  /// @param isOutcome whether its commitment is the one that the caller waits for
  void onStatus(PooledTransaction entry, SignatureStatus status, boolean isOutcome, long nowNs) {
    if (contradicts(status, entry)) {
      drop(entry, "it landed in slot " + status.slot() + " instead");
    }
    if (entry.inclusion.isEmpty()) {
      // The landing time excludes the wait for the block from turbine.
      long atNs = entry.firstReportedNs.orElse(nowNs);
      include(entry, new Sighting(status.slot(), Sighting.Via.RPC, atNs, status.error()));
    }
    entry.inclusion =
        entry.inclusion.map(
            first -> new Sighting(first.slot(), first.via(), first.atNs(), status.error()));
    boolean isNewLevel = !entry.commitment.equals(status.commitment());
    entry.commitment = status.commitment();
    if (isOutcome || entry.isConfirmed()) {
      creditLeaders(entry);
    }
    if (isNewLevel && entry.isConfirmed()) {
      Step step = entry.commitment.equals("finalized") ? Step.FINALIZED : Step.CONFIRMED;
      history.step(entry.signature, step, "");
    }
    if (isOutcome) {
      if (entry.isReportedUnknown()) {
        outcomes.withdraw(entry);
      }
      outcomes.report(entry, TransactionOutcome.of(status));
    }
  }

  private static boolean contradicts(SignatureStatus status, PooledTransaction entry) {
    return entry
        .inclusion
        .filter(
            block ->
                block.slot() != status.slot()
                    || (!entry.commitment.isEmpty() && !block.error().equals(status.error())))
        .isPresent();
  }

  /// Not done at the inclusion, since the block may be skipped.
  private void creditLeaders(PooledTransaction entry) {
    if (entry.inclusion.isPresent() && !entry.isCredited) {
      entry.isCredited = true;
      history.creditLeaders(entry.story(), entry.delivery.recipients());
    }
  }

  /// Tells the caller to stop waiting. The transaction stays tracked, and is resent if it can land.
  void reportUnknown(PooledTransaction entry, String reason) {
    if (entry.isOpen()) {
      history.step(entry.signature, Step.ENDED, "UNKNOWN: " + reason);
    }
    outcomes.report(entry, new TransactionOutcome.Unknown(reason));
  }

  /// Reports the end of a transaction's tracking, and returns its story.
  TransactionStory stopTracking(PooledTransaction entry, EndReason reason, String detail) {
    outcomes.count(reason);
    TransactionStory story;
    if (reason == EndReason.EXPIRED) {
      story = entry.story(Stage.EXPIRED, "EXPIRED: " + detail);
      history.step(entry.signature, Step.EXPIRED, story.reason());
      outcomes.report(entry, new TransactionOutcome.Expired(detail));
    } else {
      story = entry.story(Stage.ENDED, "UNKNOWN: " + detail);
      // This has no effect after a result.
      reportUnknown(entry, detail);
    }
    creditLeaders(entry);
    history.settled(story);
    return story;
  }

  /// Moves a transaction to the history, and cancels its queued attempts.
  void finish(PooledTransaction entry, TransactionStory story) {
    scheduler.pause(entry);
    history.add(story);
  }

  void finishUntracked(PooledTransaction entry, String reason) {
    if (entry.isOpen()) {
      history.step(entry.signature, Step.ENDED, reason);
    }
    finish(entry, entry.isOpen() ? entry.story(Stage.ENDED, reason) : entry.story());
  }
}
