package org.vexor.tpu.history;

import java.util.List;
import java.util.Optional;
import org.vexor.solana.Signature;

/// The history of one transaction.
///
/// @param acceptedNs when the transaction was accepted or refused, in monotonic nanoseconds
/// @param attempts the latest delivery attempts, oldest first
/// @param seen the inclusion of the transaction in a block, if any
/// @param reason why the transaction was refused, has expired or was abandoned; otherwise empty
/// @param commitment the commitment level of the including block, as reported by an RPC node:
///   `processed`, `confirmed` or `finalized`. If it is empty, the execution result is unknown.
/// @param dropped the slots of dead forks that included the transaction
public record TransactionStory(
    Signature signature,
    Stage stage,
    long acceptedNs,
    List<Attempt> attempts,
    Optional<Sighting> seen,
    String reason,
    String commitment,
    List<Long> dropped) {
  public TransactionStory {
    attempts = List.copyOf(attempts);
    dropped = List.copyOf(dropped);
  }

  /// Creates a history with an empty `commitment` and no `dropped` slots.
  public TransactionStory(
      Signature signature,
      Stage stage,
      long acceptedNs,
      List<Attempt> attempts,
      Optional<Sighting> seen,
      String reason) {
    this(signature, stage, acceptedNs, attempts, seen, reason, "", List.of());
  }
}
