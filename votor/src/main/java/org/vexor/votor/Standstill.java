package org.vexor.votor;

import java.util.List;
import java.util.function.Supplier;

/// Detects a standstill, which begins when no block has been finalized for 10 s, and paces the
/// retransmission of votes and certificates while it lasts.
final class Standstill {
  private static final long TIMEOUT_NS = 10_000_000_000L;
  private static final long RETRANSMIT_INTERVAL_NS = 1_000_000_000;
  private static final int MAX_BATCH = 20;

  private long lastFinalizedNs;
  private long lastSentNs;
  private int nextIndex;

  Standstill(long nowNs) {
    lastFinalizedNs = nowNs;
  }

  void onFinalized(long nowNs) {
    lastFinalizedNs = nowNs;
    nextIndex = 0;
  }

  boolean isActive(long nowNs) {
    return nowNs - lastFinalizedNs >= TIMEOUT_NS;
  }

  /// Returns the next datagrams to retransmit, or an empty list if none are due. Successive calls
  /// cycle through the datagrams that `candidates` supplies.
  List<byte[]> nextBatch(long nowNs, Supplier<List<byte[]>> candidates) {
    if (!isActive(nowNs) || nowNs - lastSentNs < RETRANSMIT_INTERVAL_NS) {
      return List.of();
    }
    lastSentNs = nowNs;
    List<byte[]> all = candidates.get();
    int from = nextIndex < all.size() ? nextIndex : 0;
    int to = Math.min(all.size(), from + MAX_BATCH);
    nextIndex = to;
    return all.subList(from, to);
  }
}
