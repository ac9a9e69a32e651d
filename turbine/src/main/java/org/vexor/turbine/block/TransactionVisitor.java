package org.vexor.turbine.block;

import org.apiguardian.api.API;
import org.vexor.solana.transaction.TransactionView;

/// Receives the transactions of a block in order, on the assembler's thread, just before
/// [BlockListener] is notified of that block. Blocks are never interleaved.
@FunctionalInterface
@API(status = API.Status.STABLE)
public interface TransactionVisitor {
  /// Handles a transaction.
  ///
  /// @param transaction valid until this method returns
  void transaction(TransactionView transaction);

  /// Handles a transaction that is not part of the final block, because a later `UpdateParent`
  /// marker switched the block to another parent. The leader may include the transaction again
  /// after that marker.
  ///
  /// @param transaction valid until this method returns
  default void voided(TransactionView transaction) {}
}
