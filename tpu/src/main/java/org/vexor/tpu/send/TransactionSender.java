package org.vexor.tpu.send;

import java.util.Collection;
import org.vexor.solana.Signature;

/// Sends transactions and retries them until they land or expire. Thread-safe.
public interface TransactionSender extends AutoCloseable {
  /// The maximum transaction size, which is that of a version 1 transaction (SIMD-0385). Other
  /// versions are limited to 1,232 bytes.
  int MAX_TRANSACTION_BYTES = 4_096;

  /// Accepts or refuses a transaction. Later events go to the listener.
  Submission submit(SendRequest request);

  /// Sends a transaction to the current leaders once. It is not retried, and its signature is not
  /// kept for duplicate detection. It ends as [Ending#DELIVERED] or [Ending#UNDELIVERED]. The
  /// default implementation only calls [#submit] with zero retries.
  default Submission submitOnce(SendRequest request) {
    return submit(request.withRetries(0));
  }

  /// Ends a transaction that has landed.
  ///
  /// @return false if it is not pending
  boolean landed(Signature signature);

  /// Pauses the sending of a transaction until [#resume] is called. Use it while the transaction is
  /// in a block whose fork may still be dropped.
  ///
  /// @return false if it is not pending, or this sender cannot pause
  default boolean rest(Signature signature) {
    return false;
  }

  /// Resumes a paused transaction, and sends it at once if it has a retry left.
  ///
  /// @return false if it is not pending, or this sender cannot pause
  default boolean resume(Signature signature) {
    return false;
  }

  /// Resends a transaction to the current leaders now, without using up one of its retries.
  ///
  /// @return false if it is paused or not pending, or this sender does not support resending
  default boolean again(Signature signature) {
    return false;
  }

  /// Cancels a transaction.
  ///
  /// @return false if it is not pending
  boolean cancel(Signature signature);

  /// Ends a transaction that is known to have expired before its last valid slot.
  ///
  /// @return false if it is not pending
  boolean expire(Signature signature);

  /// Sets the current slot, and expires the transactions that are past their last valid slot. A
  /// lower slot than before is ignored.
  void slot(long slot);

  /// Connects to upcoming leaders in advance, and keeps existing connections to them open.
  void warm(Collection<TpuTarget> targets);

  /// Whether a connection to this target is open.
  boolean isConnected(TpuTarget target);

  /// The number of pending transactions.
  int pending();

  /// Ends all pending transactions and closes the connections.
  @Override
  void close();
}
