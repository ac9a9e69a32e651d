package org.vexor.tpu.history;

import org.vexor.solana.Signature;

/// Receives each event of a transaction, on the thread that caused it. It is called concurrently
/// for different transactions, and must not block.
@FunctionalInterface
public interface HistoryListener {
  /// Ignores all events.
  HistoryListener NONE = (signature, step, detail) -> {};

  /// Called for each event.
  ///
  /// @param detail the leader, the slot or the reason, for display
  void step(Signature signature, Step step, String detail);

  /// The events of a transaction.
  enum Step {
    REFUSED,
    ACCEPTED,
    QUEUED,
    SENT,
    ACKNOWLEDGED,
    LOST,
    SEEN,
    CONFIRMED,
    FINALIZED,
    /// Its block was on a dead fork.
    DROPPED,
    EXPIRED,
    ENDED
  }
}
