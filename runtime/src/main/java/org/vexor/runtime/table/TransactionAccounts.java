package org.vexor.runtime.table;

import java.util.Arrays;
import org.vexor.solana.Pubkey;
import org.vexor.solana.transaction.TransactionView;

/// The account addresses of a transaction, as far as they are known, in message order: the static
/// accounts, then the writable and the read-only accounts loaded from lookup tables.
/// [LookupTableResolver#resolve] fills an instance, which is reused for many transactions. Not
/// thread-safe.
public final class TransactionAccounts {
  private byte[] keys = new byte[256 * Pubkey.LENGTH];
  private int count;
  int writableEnd;
  boolean isComplete;

  /// Resets this object to the transaction's static accounts, without resolving its lookup tables.
  public void reset(TransactionView transaction) {
    count = 0;
    if (transaction.accountCount() > 0) {
      add(transaction.bytes(), transaction.accountOffset(0), transaction.accountCount());
    }
    writableEnd = count;
    isComplete = true;
  }

  /// Appends `keyCount` consecutive addresses, which start at `offset` in `source`.
  void add(byte[] source, int offset, int keyCount) {
    if ((count + keyCount) * Pubkey.LENGTH > keys.length) {
      keys = Arrays.copyOf(keys, 2 * (count + keyCount) * Pubkey.LENGTH);
    }
    System.arraycopy(source, offset, keys, count * Pubkey.LENGTH, keyCount * Pubkey.LENGTH);
    count += keyCount;
  }

  /// The internal array of addresses, 32 bytes each. Only the first [#count] addresses are valid.
  /// Do not modify it.
  public byte[] packed() {
    return keys;
  }

  public int count() {
    return count;
  }

  /// The index after the last writable account that was loaded from a lookup table, which is where
  /// the read-only loaded accounts begin.
  public int writableEnd() {
    return writableEnd;
  }

  /// Whether every account that the transaction loads from a lookup table was found. It is also
  /// true after [#reset].
  public boolean isComplete() {
    return isComplete;
  }

  /// Whether the accounts include the 32-byte address that starts at `offset` in `key`.
  public boolean contains(byte[] key, int offset) {
    for (int keyOffset = 0; keyOffset < count * Pubkey.LENGTH; keyOffset += Pubkey.LENGTH) {
      if (Arrays.equals(
          keys, keyOffset, keyOffset + Pubkey.LENGTH, key, offset, offset + Pubkey.LENGTH)) {
        return true;
      }
    }
    return false;
  }
}
