package org.vexor.runtime.table;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.vexor.solana.Pubkey;
import org.vexor.solana.entry.EntryBatchReader;
import org.vexor.solana.transaction.InstructionCursor;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.solana.transaction.WellKnownPrograms;

/// The lookup tables that the instructions of incomplete blocks may change. The table is the first
/// account of every instruction of the lookup table program; see instruction.rs of the crate
/// solana-address-lookup-table-interface. Not thread-safe.
final class PendingChanges {
  private final EntryBatchReader reader = new EntryBatchReader();
  private final InstructionCursor instruction = new InstructionCursor();
  private final Map<Long, Set<Pubkey>> tablesBySlot = new HashMap<>();

  void addBatch(long slot, byte[] bytes, int length) {
    var _ = reader.wrap(bytes, 0, length);
    while (reader.nextEntry()) {
      while (reader.nextTransaction()) {
        addTransaction(slot, reader.transaction());
      }
    }
  }

  private void addTransaction(long slot, TransactionView transaction) {
    byte[] bytes = transaction.bytes();
    for (var cursor = instruction.wrap(transaction); cursor.next(); ) {
      if (cursor.programIndex() < transaction.accountCount()
          && WellKnownPrograms.ADDRESS_LOOKUP_TABLE.matches(
              bytes, transaction.accountOffset(cursor.programIndex()))
          && cursor.accountCount() > 0
          && (bytes[cursor.accountsOffset()] & 0xff) < transaction.accountCount()) {
        int tableOffset = transaction.accountOffset(bytes[cursor.accountsOffset()] & 0xff);
        tablesBySlot.computeIfAbsent(slot, _ -> new HashSet<>()).add(Pubkey.of(bytes, tableOffset));
      }
    }
  }

  /// Removes and returns the tables of a block.
  Set<Pubkey> remove(long slot) {
    return Objects.requireNonNullElse(tablesBySlot.remove(slot), Set.of());
  }
}
