package org.vexor.runtime.table;

import org.vexor.solana.Pubkey;
import org.vexor.solana.transaction.LookupCursor;

/// Measures how much of a lookup table a transaction uses.
final class TableUse {
  private TableUse() {}

  /// The number of bytes of the table that cover the addresses of the cursor's current lookup.
  static int length(byte[] transaction, LookupCursor cursor) {
    return Pubkey.LENGTH
        * Math.max(
            addressCount(transaction, cursor.writableOffset(), cursor.writableCount()),
            addressCount(transaction, cursor.readonlyOffset(), cursor.readonlyCount()));
  }

  private static int addressCount(byte[] indexes, int offset, int count) {
    int addressCount = 0;
    for (int i = offset; i < offset + count; i++) {
      addressCount = Math.max(addressCount, (indexes[i] & 0xff) + 1);
    }
    return addressCount;
  }
}
