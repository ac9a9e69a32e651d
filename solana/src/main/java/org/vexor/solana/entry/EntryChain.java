package org.vexor.solana.entry;

import java.util.List;
import org.vexor.solana.Hash;
import org.vexor.solana.Signature;
import org.vexor.solana.transaction.Transaction;

/// Produces consecutive proof-of-history entries, as a leader does. Not thread-safe.
public final class EntryChain {
  private final Poh poh;
  private final SignatureMixin mixin = new SignatureMixin();
  private final byte[] root = new byte[Hash.LENGTH];

  /// Starts a chain after `previous`, the last entry hash of the parent block.
  public EntryChain(Hash previous) {
    poh = new Poh(previous);
  }

  /// Returns the next tick, after `numHashes` hashes.
  public Entry tick(long numHashes) {
    poh.tick(numHashes);
    return new Entry(numHashes, poh.current(), List.of());
  }

  /// Returns the next entry, which mixes in `transactions` with the last of `numHashes` hashes.
  ///
  /// @throws IllegalArgumentException without at least one transaction and one hash
  public Entry record(long numHashes, List<Transaction> transactions) {
    if (transactions.isEmpty() || numHashes < 1) {
      throw new IllegalArgumentException(
          "an entry needs at least one transaction and one hash, got "
              + transactions.size()
              + " and "
              + numHashes);
    }
    mixin.clear();
    for (Transaction transaction : transactions) {
      for (Signature signature : transaction.signatures()) {
        mixin.add(signature.bytes(), 0);
      }
    }
    mixin.root(root, 0);
    poh.record(numHashes, root, 0);
    return new Entry(numHashes, poh.current(), transactions);
  }

  /// Returns the hash of the last entry.
  public Hash current() {
    return poh.current();
  }
}
