package org.vexor.tpu.history;

import java.util.Optional;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;

/// Receives each event in the history of a transaction, on the thread that caused the event. It is
/// called concurrently for different transactions, and must not block.
@FunctionalInterface
public interface HistoryListener {
  /// Ignores all events.
  HistoryListener NONE = (signature, step, detail) -> {};

  /// Called for each event.
  ///
  /// @param detail the leader, the slot or the reason, for display; may be empty
  void step(Signature signature, Step step, String detail);

  /// Called once when a `SendTransactionService` stops tracking a transaction that it has sent.
  ///
  /// @param leader the leader of the block that includes the transaction, if any
  default void settled(TransactionStory story, Optional<Pubkey> leader) {}

  /// The kinds of event in a transaction's history. Most correspond to the [Stage] of the same
  /// name.
  enum Step {
    REFUSED,
    ACCEPTED,
    QUEUED,
    SENT,
    ACKNOWLEDGED,

    /// One delivery attempt to one leader failed.
    LOST,
    SEEN,

    /// The block that includes the transaction reached `confirmed` commitment.
    CONFIRMED,

    /// The block that includes the transaction reached `finalized` commitment.
    FINALIZED,
    /// The block that included the transaction was on a dead fork.
    DROPPED,
    EXPIRED,
    ENDED
  }
}
