package org.vexor.tpu.send;

import java.util.Iterator;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.vexor.solana.Signature;

/// Tracks the pending transactions, and reports their events to the counters and the listener. It
/// also keeps the signatures of recently delivered or landed transactions, to detect duplicates.
/// Thread-safe.
final class PendingTable {
  private final ConcurrentMap<Signature, PendingTransaction> pending = new ConcurrentHashMap<>();

  /// The pending transactions that are sent only once. Guarded by itself.
  private final FairQueue<PendingTransaction> oneShots =
      new FairQueue<>(PendingTransaction::origin);

  private final RecentSignatures recentSignatures;
  private final SenderCounters counters = new SenderCounters();
  private final SendListener listener;
  private final int capacity;

  /// The current slot; `Long.MIN_VALUE` until [#advance] is first called.
  private volatile long slot = Long.MIN_VALUE;

  /// Creates an empty table.
  ///
  /// @param capacity the maximum number of pending transactions, and separately of the signatures
  ///   that are kept to detect duplicates
  PendingTable(int capacity, SendListener listener) {
    this.capacity = capacity;
    this.recentSignatures = new RecentSignatures(capacity);
    this.listener = listener;
  }

  SenderCounters counters() {
    return counters;
  }

  int size() {
    return pending.size();
  }

  /// Adds a transaction, unless it is a duplicate or the table is full. A client that has more
  /// transactions to be sent once gives up its newest to make space.
  Submission add(PendingTransaction transaction) {
    if (pending.size() >= capacity) {
      if (pending.containsKey(transaction.signature())
          || recentSignatures.contains(transaction.signature())) {
        return Submission.DUPLICATE;
      }
      Optional<PendingTransaction> displaced;
      synchronized (oneShots) {
        displaced = oneShots.toDisplaceFor(transaction.origin(), SequencedSet::getLast);
      }
      if (displaced.isEmpty()) {
        return Submission.FULL;
      }
      boolean _ = end(displaced.get(), StopReason.CANCELLED);
    }
    // A signature becomes recent before it leaves the map, so this atomic check cannot miss both.
    PendingTransaction current =
        pending.computeIfAbsent(
            transaction.signature(),
            signature -> recentSignatures.contains(signature) ? null : transaction);
    if (transaction.equals(current)) {
      updateOneShots(transaction);
    }
    return transaction.equals(current) ? Submission.ACCEPTED : Submission.DUPLICATE;
  }

  private void updateOneShots(PendingTransaction transaction) {
    if (transaction.isOneShot()) {
      synchronized (oneShots) {
        if (transaction.hasEnded()) {
          oneShots.remove(transaction);
        } else {
          oneShots.add(transaction);
        }
      }
    }
  }

  Optional<PendingTransaction> find(Signature signature) {
    return Optional.ofNullable(pending.get(signature));
  }

  /// Returns whether the request's last valid slot has passed.
  boolean isStale(SendRequest request) {
    return request.lastValidSlot() < slot;
  }

  /// Advances the current slot, and expires the transactions that are past their last valid slot.
  synchronized void advance(long currentSlot) {
    if (currentSlot <= slot) {
      return;
    }
    slot = currentSlot;
    for (PendingTransaction transaction : pending.values()) {
      if (transaction.request().lastValidSlot() < currentSlot) {
        end(transaction, StopReason.EXPIRED);
      }
    }
  }

  /// Ends a transaction. Returns false if it had already ended.
  boolean end(PendingTransaction transaction, StopReason stopReason) {
    if (!transaction.end()) {
      return false;
    }
    if (stopReason == StopReason.LANDED
        || (stopReason == StopReason.DELIVERED && !transaction.isOneShot())) {
      recentSignatures.add(transaction.signature());
    }
    boolean _ = pending.remove(transaction.signature(), transaction);
    updateOneShots(transaction);
    counters.add(stopReason);
    listener.ended(transaction.signature(), stopReason);
    return true;
  }

  void endAll(StopReason stopReason) {
    Iterator<PendingTransaction> iterator = pending.values().iterator();
    while (iterator.hasNext()) {
      end(iterator.next(), stopReason);
    }
  }

  void onQueued(PendingAttempt attempt) {
    counters.addQueued();
    if (!attempt.pending().hasEnded()) {
      listener.queued(attempt.pending().signature(), attempt.target());
    }
  }

  void onSent(PendingAttempt attempt, long nowNs) {
    counters.addSent();
    if (!attempt.pending().hasEnded()) {
      listener.sent(attempt.pending().signature(), attempt.target(), nowNs - attempt.queuedNs());
    }
  }

  void onAcknowledged(PendingAttempt attempt, long elapsedNs) {
    counters.addAcknowledged();
    PendingTransaction transaction = attempt.pending();
    if (!transaction.hasEnded()) {
      listener.acknowledged(transaction.signature(), attempt.target(), elapsedNs);
    }
    transaction
        .completeAttempt(attempt, true)
        .ifPresent(stopReason -> end(transaction, stopReason));
  }

  void onLost(PendingAttempt attempt, LossReason reason, String detail) {
    counters.add(reason);
    PendingTransaction transaction = attempt.pending();
    if (!transaction.isEndedOrPaused()) {
      listener.lost(transaction.signature(), attempt.target(), reason, detail);
    }
    transaction
        .completeAttempt(attempt, false)
        .ifPresent(stopReason -> end(transaction, stopReason));
  }

  /// Records that an attempt was queued again after its connection closed.
  void onRequeued(PendingAttempt attempt, String detail) {
    counters.add(LossReason.CONNECTION_LOST);
    counters.addQueued();
    if (!attempt.pending().hasEnded()) {
      Signature signature = attempt.pending().signature();
      listener.lost(signature, attempt.target(), LossReason.CONNECTION_LOST, detail);
      listener.queued(signature, attempt.target());
    }
  }
}
