package org.vexor.serve.stream.table;

import java.util.Arrays;
import org.vexor.solana.Pubkey;
import org.vexor.solana.transaction.TransactionView;

/// The known accounts of a transaction in message order: static, loaded writable, loaded read-only.
/// Filled by [KnownTables#resolve] and reused. Not thread-safe.
public final class TransactionAccounts {
  private byte[] keys = new byte[256 * Pubkey.LENGTH];
  private int count;
  int writableEnd;
  boolean isComplete;

  /// Takes the static accounts only, for callers that do not need the others.
  public void reset(TransactionView transaction) {
    count = 0;
    if (transaction.accountCount() > 0) {
      add(transaction.bytes(), transaction.accountOffset(0), transaction.accountCount());
    }
    writableEnd = count;
    isComplete = true;
  }

  void add(byte[] source, int offset, int added) {
    if ((count + added) * Pubkey.LENGTH > keys.length) {
      keys = Arrays.copyOf(keys, 2 * (count + added) * Pubkey.LENGTH);
    }
    System.arraycopy(source, offset, keys, count * Pubkey.LENGTH, added * Pubkey.LENGTH);
    count += added;
  }

  /// The keys, 32 bytes each. Do not modify.
  public byte[] packed() {
    return keys;
  }

  public int count() {
    return count;
  }

  /// The position after the last loaded writable account.
  public int writableEnd() {
    return writableEnd;
  }

  /// Whether every lookup was resolved.
  public boolean isComplete() {
    return isComplete;
  }

  public boolean contains(byte[] key, int offset) {
    for (int at = 0; at < count * Pubkey.LENGTH; at += Pubkey.LENGTH) {
      if (Arrays.equals(keys, at, at + Pubkey.LENGTH, key, offset, offset + Pubkey.LENGTH)) {
        return true;
      }
    }
    return false;
  }
}
