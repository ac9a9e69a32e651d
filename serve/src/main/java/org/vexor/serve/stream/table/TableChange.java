package org.vexor.serve.stream.table;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.vexor.solana.Pubkey;
import org.vexor.solana.transaction.InstructionCursor;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.solana.transaction.WellKnownPrograms;

/// An instruction that creates, extends or closes an address lookup table. The instruction layout
/// is defined in instruction.rs of the crate solana-address-lookup-table-interface; the table is
/// always the instruction's first account.
///
/// @param added the addresses that the instruction appends to the table
record TableChange(Pubkey table, Kind kind, List<Pubkey> added) {
  enum Kind {
    CREATED,
    EXTENDED,
    CLOSED
  }

  // The discriminators of the three instructions. A discriminator is the first four bytes of the
  // instruction data.
  private static final int CREATE = 0;
  private static final int EXTEND = 2;
  private static final int CLOSE = 4;

  /// The offset of the addresses in the data of an extend instruction, after the discriminator and
  /// the address count.
  private static final int ADDRESSES_OFFSET = Integer.BYTES + Long.BYTES;

  /// Returns the table changes that the instructions of a transaction request, in order.
  static List<TableChange> of(TransactionView transaction) {
    byte[] bytes = transaction.bytes();
    if (!usesTableProgram(transaction)) {
      return List.of(); // the common case
    }
    List<TableChange> changes = new ArrayList<>();
    var instruction = new InstructionCursor().wrap(transaction);
    while (instruction.next()) {
      if (instruction.programIndex() < transaction.accountCount()
          && WellKnownPrograms.ADDRESS_LOOKUP_TABLE.matches(
              bytes, transaction.accountOffset(instruction.programIndex()))
          && instruction.accountCount() > 0
          && (bytes[instruction.accountsOffset()] & 0xff) < transaction.accountCount()
          && instruction.dataLength() >= Integer.BYTES) {
        int tableOffset = transaction.accountOffset(bytes[instruction.accountsOffset()] & 0xff);
        parseChange(
            changes,
            Pubkey.of(bytes, tableOffset),
            ByteBuffer.wrap(bytes, instruction.dataOffset(), instruction.dataLength())
                .slice()
                .order(ByteOrder.LITTLE_ENDIAN));
      }
    }
    return changes;
  }

  private static boolean usesTableProgram(TransactionView transaction) {
    for (int i = 0; i < transaction.accountCount(); i++) {
      if (WellKnownPrograms.ADDRESS_LOOKUP_TABLE.matches(
          transaction.bytes(), transaction.accountOffset(i))) {
        return true;
      }
    }
    return false;
  }

  private static void parseChange(List<TableChange> changes, Pubkey table, ByteBuffer data) {
    // The other instructions, which freeze or deactivate a table, do not change its addresses.
    switch (data.getInt(0)) {
      case CREATE -> changes.add(new TableChange(table, Kind.CREATED, List.of()));
      case CLOSE -> changes.add(new TableChange(table, Kind.CLOSED, List.of()));
      case EXTEND -> {
        List<Pubkey> added = new ArrayList<>();
        for (int offset = ADDRESSES_OFFSET;
            offset + Pubkey.LENGTH <= data.limit();
            offset += Pubkey.LENGTH) {
          byte[] key = new byte[Pubkey.LENGTH];
          data.get(offset, key);
          added.add(Pubkey.of(key));
        }
        changes.add(new TableChange(table, Kind.EXTENDED, added));
      }
      default -> {}
    }
  }
}
