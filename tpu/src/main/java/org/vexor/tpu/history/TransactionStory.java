package org.vexor.tpu.history;

import java.util.List;
import java.util.Optional;
import org.vexor.solana.Signature;

/// The history of one transaction.
///
/// @param acceptedNs when it was accepted or refused
/// @param attempts the latest delivery attempts, oldest first
/// @param seen its inclusion in a block
/// @param reason why it was refused, has expired or was abandoned; otherwise empty
/// @param commitment of that block as an RPC node reported it: `processed`, `confirmed` or
///   `finalized`. If it is empty, the execution result is unknown
/// @param dropped the slots of dead forks that included it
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

  /// A history without a commitment or dead forks.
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
