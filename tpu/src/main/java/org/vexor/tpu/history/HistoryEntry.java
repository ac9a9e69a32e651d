package org.vexor.tpu.history;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.tpu.send.TpuTarget;

/// The mutable form of a [TransactionStory]: the delivery history of one transaction. Guarded by
/// the lock of its [HistoryStripe].
final class HistoryEntry {
  /// The maximum number of attempts kept, and also of dropped slots. The oldest is removed first.
  private static final int MAX_ATTEMPTS = 16;

  private final Signature signature;
  private final long acceptedNs;
  private final List<Attempt> attempts = new ArrayList<>(2);
  private Stage stage;

  /// The furthest stage reached by sending alone; restored if the including fork is dropped.
  private Stage deliveryStage = Stage.ACCEPTED;

  private String reason = "";
  private String commitment = "";
  private Optional<Sighting> seen = Optional.empty();

  /// The slots of dropped forks that included the transaction.
  private final List<Long> dropped = new ArrayList<>(0);

  HistoryEntry(Signature signature, Stage stage, String reason, long nowNs) {
    this.signature = signature;
    this.stage = stage;
    this.reason = reason;
    acceptedNs = nowNs;
  }

  void queued(TpuTarget target, long slot, long nowNs) {
    if (attempts.size() == MAX_ATTEMPTS) {
      attempts.removeFirst();
    }
    attempts.add(Attempt.queued(target, slot, nowNs));
    moveTo(Stage.QUEUED);
  }

  void sent(TpuTarget target, long nowNs) {
    int index = indexOfAttemptInProgress(target);
    if (index >= 0) {
      attempts.set(index, attempts.get(index).withSentTime(nowNs));
    }
    moveTo(Stage.SENT);
  }

  /// Records that `target` acknowledged the transaction.
  ///
  /// @return the nanoseconds since the attempt was queued; negative if the attempt is no longer
  ///   kept
  long acknowledged(TpuTarget target, long nowNs) {
    int index = indexOfAttemptInProgress(target);
    moveTo(Stage.ACKNOWLEDGED);
    if (index < 0) {
      return -1;
    }
    Attempt attempt = attempts.get(index);
    attempts.set(index, attempt.withAcknowledgedTime(nowNs));
    return nowNs - attempt.queuedNs();
  }

  void lost(TpuTarget target, String failureReason) {
    int index = indexOfAttemptInProgress(target);
    if (index >= 0) {
      attempts.set(index, attempts.get(index).lost(failureReason));
    }
  }

  /// Ends the transaction at the given stage; returns false if it had already ended.
  boolean end(Stage finalStage, String failureReason) {
    if (stage.isOver()) {
      return false;
    }
    stage = finalStage;
    reason = failureReason;
    return true;
  }

  /// Records the commitment level of the block that includes the transaction.
  ///
  /// @return false if the level is unchanged, or the transaction is not in a block
  boolean recordCommitment(String level) {
    boolean isNew = seen.isPresent() && !commitment.equals(level);
    commitment = isNew ? level : commitment;
    return isNew;
  }

  /// Reverts to the stage before inclusion, after the fork of the including block was dropped.
  ///
  /// @return false if the transaction was not in a block
  boolean dropped() {
    if (seen.isEmpty()) {
      return false;
    }
    if (dropped.size() == MAX_ATTEMPTS) {
      dropped.removeFirst();
    }
    dropped.add(seen.get().slot());
    seen = Optional.empty();
    stage = deliveryStage;
    reason = "";
    commitment = "";
    return true;
  }

  /// Records an inclusion in a block, and returns whether it is the first. Of a later sighting,
  /// only the execution error is recorded.
  boolean seen(Sighting sighting) {
    boolean isFirst = seen.isEmpty();
    if (isFirst) {
      seen = Optional.of(sighting);
      stage = Stage.SEEN;
    } else if (seen.get().error().isEmpty() && sighting.error().isPresent()) {
      Sighting firstSighting = seen.get();
      seen =
          Optional.of(
              new Sighting(
                  firstSighting.slot(),
                  firstSighting.via(),
                  firstSighting.atNs(),
                  sighting.error()));
    }
    return isFirst;
  }

  boolean wasSentTo(Pubkey leader) {
    return attempts.stream()
        .anyMatch(
            attempt -> attempt.sentNs().isPresent() && attempt.target().identity().equals(leader));
  }

  /// Advances the stage. It never moves backwards, even when a retry is queued.
  private void moveTo(Stage next) {
    deliveryStage = next.ordinal() > deliveryStage.ordinal() ? next : deliveryStage;
    if (!stage.isOver() && next.ordinal() > stage.ordinal()) {
      stage = next;
    }
  }

  private int indexOfAttemptInProgress(TpuTarget target) {
    for (int i = attempts.size() - 1; i >= 0; i--) {
      if (attempts.get(i).target().equals(target) && attempts.get(i).isInProgress()) {
        return i;
      }
    }
    return -1;
  }

  /// Returns whether the transaction is no longer being sent, for whatever reason.
  boolean isSendingStopped() {
    return stage.isOver();
  }

  /// Returns whether sending stopped with an unknown outcome ([Stage#ENDED]).
  boolean hasUnknownOutcome() {
    return stage == Stage.ENDED;
  }

  boolean isRefused() {
    return stage == Stage.REFUSED;
  }

  long acceptedNs() {
    return acceptedNs;
  }

  TransactionStory story() {
    return new TransactionStory(
        signature, stage, acceptedNs, attempts, seen, reason, commitment, dropped);
  }
}
