package org.vexor.runtime.filter;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import org.vexor.runtime.table.TransactionAccounts;
import org.vexor.solana.Pubkey;
import org.vexor.solana.transaction.TransactionView;

/// An immutable set of account addresses (keys), stored in one sorted byte array with 32 bytes per
/// key.
final class KeySet {
  static final KeySet EMPTY = new KeySet(List.of());

  private final byte[] keys;

  KeySet(Collection<Pubkey> addresses) {
    List<Pubkey> sorted = addresses.stream().sorted().distinct().toList();
    keys = new byte[sorted.size() * Pubkey.LENGTH];
    for (int i = 0; i < sorted.size(); i++) {
      sorted.get(i).copyTo(keys, i * Pubkey.LENGTH);
    }
  }

  int size() {
    return keys.length / Pubkey.LENGTH;
  }

  /// The keys in ascending order, 32 bytes each. The array must not be modified.
  byte[] packed() {
    return keys;
  }

  /// The index of the key that starts at `offset` in `source`; negative if it is not in this set.
  int indexOf(byte[] source, int offset) {
    int low = 0;
    int high = size() - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      int keyOffset = middle * Pubkey.LENGTH;
      int comparison =
          Arrays.compareUnsigned(
              keys, keyOffset, keyOffset + Pubkey.LENGTH, source, offset, offset + Pubkey.LENGTH);
      if (comparison == 0) {
        return middle;
      } else if (comparison < 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return -1;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof KeySet set && Arrays.equals(keys, set.keys);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(keys);
  }

  boolean intersects(TransactionAccounts accounts) {
    for (int i = 0; keys.length > 0 && i < accounts.count(); i++) {
      if (indexOf(accounts.packed(), i * Pubkey.LENGTH) >= 0) {
        return true;
      }
    }
    return false;
  }

  boolean hasSignerOf(TransactionView transaction) {
    int signerCount = Math.min(transaction.requiredSignatures(), transaction.accountCount());
    for (int i = 0; keys.length > 0 && i < signerCount; i++) {
      if (indexOf(transaction.bytes(), transaction.accountOffset(i)) >= 0) {
        return true;
      }
    }
    return false;
  }

  boolean isSubsetOf(TransactionAccounts accounts) {
    for (int keyOffset = 0; keyOffset < keys.length; keyOffset += Pubkey.LENGTH) {
      if (!accounts.contains(keys, keyOffset)) {
        return false;
      }
    }
    return true;
  }
}
