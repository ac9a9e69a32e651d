package org.vexor.serve.stream.filter;

import java.util.List;
import java.util.Objects;
import org.vexor.solana.transaction.InstructionCursor;
import org.vexor.solana.transaction.TransactionView;

/// The conditions of a [TransactionFilter] on signers and instructions. Signers and programs are
/// static account keys, so these conditions never need an address lookup table. Immutable.
public final class StaticConditions {
  public static final StaticConditions NONE = new StaticConditions(List.of(), List.of(), List.of());

  private static final int MAX_INSTRUCTIONS = 32;

  private static final ThreadLocal<InstructionCursor> CURSOR =
      ThreadLocal.withInitial(InstructionCursor::new);

  final KeySet signers;
  final List<InstructionFilter> instructions;
  private final KeySet excludedSigners;

  /// Creates the conditions. An empty list sets none.
  ///
  /// @param signers accounts of which at least one must sign the transaction
  /// @param excludedSigners accounts that must not sign it
  /// @param instructions filters of which at least one must match one of its instructions
  /// @throws IllegalArgumentException if an account is not valid base58, or there are too many
  ///   instructions
  public StaticConditions(
      List<String> signers, List<String> excludedSigners, List<InstructionFilter> instructions) {
    if (instructions.size() > MAX_INSTRUCTIONS) {
      throw new IllegalArgumentException("too many instructions: the limit is " + MAX_INSTRUCTIONS);
    }
    this.signers = new KeySet(signers);
    this.excludedSigners = new KeySet(excludedSigners);
    this.instructions = List.copyOf(instructions);
  }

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
      for (int i = 0; i < instructions.size(); i++) {
        if (instructions.get(i).matches(transaction, cursor)) {
          return true;
        }
      }
    }
    return false;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof StaticConditions that
        && signers.equals(that.signers)
        && excludedSigners.equals(that.excludedSigners)
        && instructions.equals(that.instructions);
  }

  @Override
  public int hashCode() {
    return Objects.hash(signers, excludedSigners, instructions);
  }
}
