package org.vexor.runtime.filter;

import java.util.List;
import org.vexor.solana.transaction.InstructionCursor;
import org.vexor.solana.transaction.TransactionView;

/// The conditions of a [TransactionFilter] on signers and instructions. Signers and programs are
/// static account keys, so these conditions never need an address lookup table. Immutable.
record StaticConditions(
    KeySet signers, KeySet excludedSigners, List<InstructionFilter> instructions) {
  private static final ThreadLocal<InstructionCursor> CURSOR =
      ThreadLocal.withInitial(InstructionCursor::new);

  /// The number of signers, programs and comparisons.
  int size() {
    return signers.size()
        + excludedSigners.size()
        + instructions.stream().mapToInt(each -> 1 + each.comparisons().size()).sum();
  }

  boolean matches(TransactionView transaction) {
    return (signers.size() == 0 || signers.hasSignerOf(transaction))
        && !excludedSigners.hasSignerOf(transaction)
        && (instructions.isEmpty() || hasInstruction(transaction));
  }

  private boolean hasInstruction(TransactionView transaction) {
    for (var cursor = CURSOR.get().wrap(transaction); cursor.next(); ) {
      if (selects(transaction, cursor)) {
        return true;
      }
    }
    return false;
  }

  boolean selects(TransactionView transaction, InstructionCursor instruction) {
    for (int i = 0; i < instructions.size(); i++) {
      if (instructions.get(i).matches(transaction, instruction)) {
        return true;
      }
    }
    return false;
  }
}
