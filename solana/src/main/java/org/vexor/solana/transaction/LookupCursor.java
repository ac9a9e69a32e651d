package org.vexor.solana.transaction;

/// Iterates over the address table lookups of a parsed [TransactionView], without allocating.
/// Offsets index the view's array. Not thread-safe.
public final class LookupCursor {
  private byte[] bytes = new byte[0];
  private int remaining;
  private int at;
  private int tableOffset;
  private int writableOffset;
  private int writableCount;
  private int readonlyOffset;
  private int readonlyCount;

  /// Positions the cursor before the first lookup of a successfully parsed view.
  public LookupCursor wrap(TransactionView transaction) {
    bytes = transaction.bytes();
    remaining = transaction.lookupCount();
    at = transaction.lookupsOffset();
    return this;
  }

  /// Advances to the next lookup, or returns false at the end.
  public boolean next() {
    if (remaining == 0) {
      return false;
    }
    remaining--;
    tableOffset = at;
    writableCount = ShortVecs.read(bytes, at + 32, bytes.length);
    writableOffset = at + 32 + ShortVecs.size(writableCount);
    int readonlyHeader = writableOffset + writableCount;
    readonlyCount = ShortVecs.read(bytes, readonlyHeader, bytes.length);
    readonlyOffset = readonlyHeader + ShortVecs.size(readonlyCount);
    at = readonlyOffset + readonlyCount;
    return true;
  }

  /// Returns the offset of the table's 32-byte key.
  public int tableOffset() {
    return tableOffset;
  }

  /// Returns the offset of the one-byte indexes of writable accounts.
  public int writableOffset() {
    return writableOffset;
  }

  /// Returns the number of writable accounts.
  public int writableCount() {
    return writableCount;
  }

  /// Returns the offset of the one-byte indexes of read-only accounts.
  public int readonlyOffset() {
    return readonlyOffset;
  }

  /// Returns the number of read-only accounts.
  public int readonlyCount() {
    return readonlyCount;
  }
}
