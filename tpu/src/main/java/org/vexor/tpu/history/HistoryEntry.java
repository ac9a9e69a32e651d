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
  /// The maximum size of `attempts`, and also of `droppedSlots`. The oldest element is removed
  /// first.
  private static final int MAX_ATTEMPTS = 16;

  /// The number of leaders that can be blamed for one transaction. It bounds the memory of an
  /// entry.
  private static final int MAX_RECIPIENTS = 8;

  /// A leader, and the slot in which it first acknowledged the transaction.
  record Recipient(Pubkey leader, long slot) {}

  private final Signature signature;
  private final long acceptedNs;
  private final List<Attempt> attempts = new ArrayList<>(2);
  private final List<Recipient> recipients = new ArrayList<>(2);
  private Stage stage;
  private boolean isCredited;

  /// The furthest stage that sending has reached, ignoring inclusion and expiry. `stage` reverts to
  /// it if the fork that included the transaction is dropped.
  private Stage deliveryStage = Stage.ACCEPTED;

  /// Why the transaction was refused, has expired or was abandoned; otherwise empty.
  private String reason = "";

  /// The commitment level of the including block; empty until an RPC node reports it.
  private String commitment = "";

  private Optional<Sighting> inclusion = Optional.empty();

  /// The slots of dropped forks that included the transaction.
  private final List<Long> droppedSlots = new ArrayList<>(0);

  HistoryEntry(Signature signature, Stage stage, String reason, long nowNs) {
    this.signature = signature;
    this.stage = stage;
    this.reason = reason;
    acceptedNs = nowNs;
  }

  void recordQueued(TpuTarget target, long slot, long nowNs) {
    if (attempts.size() == MAX_ATTEMPTS) {
      attempts.removeFirst();
    }
    attempts.add(Attempt.queued(target, slot, nowNs));
    advanceStage(Stage.QUEUED);
  }

  void recordSent(TpuTarget target, long nowNs) {
    int index = indexOfAttemptInProgress(target);
    if (index >= 0) {
      attempts.set(index, attempts.get(index).withSentTime(nowNs));
    }
    advanceStage(Stage.SENT);
  }

  /// Records that `target` acknowledged the transaction.
  ///
  /// @return the nanoseconds since the attempt was queued; negative if the attempt is no longer
  ///   kept
  long recordAcknowledged(TpuTarget target, long slot, long nowNs) {
    if (slot >= 0
        && recipients.size() < MAX_RECIPIENTS
        && recipients.stream().noneMatch(each -> each.leader().equals(target.identity()))) {
      recipients.add(new Recipient(target.identity(), slot));
    }
    int index = indexOfAttemptInProgress(target);
    advanceStage(Stage.ACKNOWLEDGED);
    if (index < 0) {
      return -1;
    }
    Attempt attempt = attempts.get(index);
    attempts.set(index, attempt.withAcknowledgedTime(nowNs));
    return nowNs - attempt.queuedNs();
  }

  void recordLost(TpuTarget target, String failureReason) {
    int index = indexOfAttemptInProgress(target);
    if (index >= 0) {
      attempts.set(index, attempts.get(index).withFailure(failureReason));
    }
  }

  /// Sets the final stage and the reason for it. Returns false, and changes nothing, if sending has
  /// already stopped.
  boolean end(Stage finalStage, String failureReason) {
    if (stage.isSendingStopped()) {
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
    boolean isNew = inclusion.isPresent() && !commitment.equals(level);
    commitment = isNew ? level : commitment;
    return isNew;
  }

  /// Reverts to the stage before inclusion, after the fork of the including block was dropped.
  ///
  /// @return false if the transaction was not in a block
  boolean recordForkDropped() {
    if (inclusion.isEmpty()) {
      return false;
    }
    if (droppedSlots.size() == MAX_ATTEMPTS) {
      droppedSlots.removeFirst();
    }
    droppedSlots.add(inclusion.get().slot());
    inclusion = Optional.empty();
    stage = deliveryStage;
    reason = "";
    commitment = "";
    return true;
  }

  /// Records an inclusion in a block, and returns whether the transaction was not in a block
  /// before. If it was, only a missing execution error is copied from `sighting`.
  boolean recordSighting(Sighting sighting) {
    boolean isFirst = inclusion.isEmpty();
    if (isFirst) {
      inclusion = Optional.of(sighting);
      stage = Stage.SEEN;
    } else if (inclusion.get().error().isEmpty() && sighting.error().isPresent()) {
      Sighting firstSighting = inclusion.get();
      inclusion =
          Optional.of(
              new Sighting(
                  firstSighting.slot(),
                  firstSighting.via(),
                  firstSighting.atNs(),
                  sighting.error()));
    }
    return isFirst;
  }

  /// Returns the inclusion, unless an earlier call has.
  Optional<Sighting> takeInclusion() {
    Optional<Sighting> taken = isCredited ? Optional.empty() : inclusion;
    isCredited |= taken.isPresent();
    return taken;
  }

  List<Recipient> recipients() {
    return recipients;
  }

  boolean wasSentTo(Pubkey leader) {
    return attempts.stream()
        .anyMatch(
            attempt -> attempt.sentNs().isPresent() && attempt.target().identity().equals(leader));
  }

  /// Advances the stage to `nextStage`, unless it is already further. A queued retry therefore does
  /// not move the stage backwards.
  private void advanceStage(Stage nextStage) {
    deliveryStage = nextStage.ordinal() > deliveryStage.ordinal() ? nextStage : deliveryStage;
    if (!stage.isSendingStopped() && nextStage.ordinal() > stage.ordinal()) {
      stage = nextStage;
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
    return stage.isSendingStopped();
  }

  boolean hasEndedWithoutBlock() {
    return stage == Stage.ENDED || stage == Stage.EXPIRED;
  }

  boolean isRefused() {
    return stage == Stage.REFUSED;
  }

  long acceptedNs() {
    return acceptedNs;
  }

  TransactionStory snapshot() {
    return new TransactionStory(
        signature, stage, acceptedNs, attempts, inclusion, reason, commitment, droppedSlots);
  }
}
