package org.vexor.serve.stream.geyser;

import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// Counts the transactions that were matched against filters although some of their loaded
/// addresses remained unknown. A transaction of a recent batch counts once, however often it is
/// matched. Confined to the stream thread unless noted.
final class UnresolvedTransactions {
  private static final int MAX_BATCHES = 4_096;

  private final LinkedHashMap<BatchPosition, BitSet> countedByBatch = new LinkedHashMap<>();
  private final AtomicLong count = new AtomicLong();

  /// Counts a transaction, unless it has been counted.
  ///
  /// @param index the transaction's index in its block; it starts at -1 in a batch whose position
  ///   in the block is not known yet
  void add(BatchPosition batch, int index) {
    BitSet counted = countedByBatch.computeIfAbsent(batch, _ -> new BitSet());
    if (!counted.get(index + 1)) {
      counted.set(index + 1);
      count.incrementAndGet();
    }
    if (countedByBatch.size() > MAX_BATCHES) {
      countedByBatch.pollFirstEntry();
    }
  }

  /// The number of transactions since start-up. Thread-safe.
  long count() {
    return count.get();
  }
}
