package org.vexor.tpu.landing;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.tpu.send.FairQueue;

/// The transactions of a [TransactionPool], and how much of it each fee payer uses. Not
/// thread-safe.
final class PoolEntries {
  private final SequencedMap<Signature, PooledTransaction> entries = new LinkedHashMap<>();
  private final FairQueue<PooledTransaction> byFeePayer =
      new FairQueue<>(entry -> entry.feePayer.orElse(Pubkey.ZERO));
  private long bytes;

  @Nullable PooledTransaction get(Signature signature) {
    return entries.get(signature);
  }

  /// A view of the transactions, least recently polled first.
  Collection<PooledTransaction> values() {
    return entries.values();
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  /// Whether the transactions take the space of `capacity` packet-sized ones.
  boolean isFull(int capacity) {
    return Math.max(entries.size(), bytes / TransactionView.MAXIMUM_BYTES) >= capacity;
  }

  /// Returns the oldest transaction of the fee payer that has most, if `feePayer` has fewer.
  Optional<PooledTransaction> toEvictFor(Pubkey feePayer) {
    return byFeePayer.longerThanShareOf(feePayer).map(SequencedSet::getFirst);
  }

  /// Adds a transaction, which replaces one with the same signature.
  void put(PooledTransaction entry) {
    remove(entry.signature);
    entries.put(entry.signature, entry);
    byFeePayer.add(entry);
    bytes += entry.bytes.length;
  }

  void onPolled(PooledTransaction entry) {
    entries.putLast(entry.signature, entry);
  }

  void remove(Signature signature) {
    PooledTransaction removed = entries.remove(signature);
    if (removed != null) {
      byFeePayer.remove(removed);
      bytes -= removed.bytes.length;
    }
  }
}
