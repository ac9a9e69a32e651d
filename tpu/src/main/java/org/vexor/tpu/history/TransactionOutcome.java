package org.vexor.tpu.history;

import org.apiguardian.api.API;
import org.vexor.solana.rpc.SignatureStatus;

/// The result of sending a transaction.
///
/// | Outcome | Took effect | Safe to sign a replacement |
/// |---|---|---|
/// | [Succeeded] | yes | no |
/// | [Failed] | only the fee | yes, once confirmed |
/// | [Expired] | no | yes |
/// | [Rejected] | not through this submission | only if it was never sent before |
/// | [Unknown] | possibly, also later | no: submit the same bytes again, or query its status |
@API(status = API.Status.STABLE)
public sealed interface TransactionOutcome {
  /// The transaction was executed without an error.
  ///
  /// @param commitment the commitment level that its block has reached
  record Succeeded(long slot, String commitment) implements TransactionOutcome {}

  /// The transaction is in a block and has paid its fee, but its execution failed.
  ///
  /// @param commitment the commitment level that its block has reached
  /// @param error the RPC node's `TransactionError`, as JSON
  record Failed(long slot, String commitment, String error) implements TransactionOutcome {}

  /// The transaction was observed in no block throughout its lifetime, and can no longer land.
  record Expired(String reason) implements TransactionOutcome {}

  /// The submission was refused, and nothing was sent.
  record Rejected(String reason) implements TransactionOutcome {}

  /// The transaction was accepted, but its result could not be determined.
  record Unknown(String reason) implements TransactionOutcome {}

  /// Returns the outcome that an RPC node's status describes.
  static TransactionOutcome of(SignatureStatus status) {
    return status.error().isPresent()
        ? new Failed(status.slot(), status.commitment(), status.error().get())
        : new Succeeded(status.slot(), status.commitment());
  }
}
