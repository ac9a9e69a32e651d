package org.vexor.tpu.landing;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import org.vexor.solana.Signature;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.tpu.send.FairQueue;
import org.vexor.tpu.send.Origin;

/// A set of pending transactions, and how many each client has. Not thread-safe.
final class PoolEntries {
  private final SequencedMap<Signature, PooledTransaction> entries = new LinkedHashMap<>();
  private final FairQueue<PooledTransaction> byClient = new FairQueue<>(entry -> entry.origin);
  private long bytes;
  private volatile int size;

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

  /// Thread-safe.
  int size() {
    return size;
  }

  /// See [FairQueue#hasLargerAddress].
  boolean hasLargerAddress(Origin origin, int factor) {
    return byClient.hasLargerAddress(origin, factor);
  }

  /// See [FairQueue#oldestOfLarger].
  Optional<PooledTransaction> oldestOfLarger(Origin origin, int factor) {
    return byClient.oldestOfLarger(origin, factor);
  }

  /// Adds a transaction, which replaces one with the same signature.
  void put(PooledTransaction entry) {
    remove(entry.signature);
    entries.put(entry.signature, entry);
    byClient.add(entry);
    bytes += entry.bytes.length;
    size = entries.size();
  }

  void onPolled(PooledTransaction entry) {
    entries.putLast(entry.signature, entry);
  }

  void remove(Signature signature) {
    PooledTransaction removed = entries.remove(signature);
    if (removed != null) {
      byClient.remove(removed);
      bytes -= removed.bytes.length;
      size = entries.size();
    }
  }
}
