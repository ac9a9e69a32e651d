package org.vexor.solana.transaction;

import org.apiguardian.api.API;

/// Iterates over the instructions of a parsed [TransactionView], without allocating.
///
/// ```
/// cursor.wrap(view); while (cursor.next()) { … cursor.dataOffset() … }
/// ```
///
/// Offsets index the view's array. Not thread-safe.
@API(status = API.Status.STABLE)
public final class InstructionCursor {
  private TransactionView view = new TransactionView();
  private int remaining;
  private int at;
  private int payload;
  private int program;
  private int accountsOffset;
  private int accountCount;
  private int dataOffset;
  private int dataLength;

  /// Positions the cursor before the first instruction of a successfully parsed view.
  public InstructionCursor wrap(TransactionView transaction) {
    view = transaction;
    remaining = transaction.instructionCount();
    at = transaction.instructionsOffset();
    payload = transaction.payloadOffset();
    return this;
  }

  /// Advances to the next instruction, or returns false at the end.
  public boolean next() {
    if (remaining == 0) {
      return false;
    }
    remaining--;
    byte[] bytes = view.bytes();
    program = bytes[at] & 0xff;
    if (view.version() == 1) {
      accountCount = bytes[at + 1] & 0xff;
      dataLength = (bytes[at + 2] & 0xff) | ((bytes[at + 3] & 0xff) << 8);
      accountsOffset = payload;
      dataOffset = payload + accountCount;
      payload = dataOffset + dataLength;
      at += 4;
    } else {
      accountCount = ShortVecs.read(bytes, at + 1, bytes.length);
      accountsOffset = at + 1 + ShortVecs.size(accountCount);
      int dataHeader = accountsOffset + accountCount;
      dataLength = ShortVecs.read(bytes, dataHeader, bytes.length);
      dataOffset = dataHeader + ShortVecs.size(dataLength);
      at = dataOffset + dataLength;
    }
    return true;
  }

  /// Returns the account index of the program.
  public int programIndex() {
    return program;
  }

  /// Returns the instruction's number of accounts.
  public int accountCount() {
    return accountCount;
  }

  /// Returns the offset of the one-byte account indexes.
  public int accountsOffset() {
    return accountsOffset;
  }

  /// Returns the offset of the instruction data.
  public int dataOffset() {
    return dataOffset;
  }

  /// Returns the length of the instruction data.
  public int dataLength() {
    return dataLength;
  }
}
