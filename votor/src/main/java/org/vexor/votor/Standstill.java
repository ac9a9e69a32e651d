package org.vexor.votor;

import java.util.List;
import java.util.function.Supplier;

/// Detects a standstill, in which nothing is finalized for 10 s, and paces the retransmission of
/// votes and certificates while it lasts.
final class Standstill {
  private static final long AFTER_NS = 10_000_000_000L;
  private static final long EVERY_NS = 1_000_000_000;
  private static final int BATCH = 20;

  private long finalNs;
  private long sentNs;
  private int next;

  Standstill(long nowNs) {
    finalNs = nowNs;
  }

  void finalized(long nowNs) {
    finalNs = nowNs;
    next = 0;
  }

  boolean isOn(long nowNs) {
    return nowNs - finalNs >= AFTER_NS;
  }

  /// Returns the next batch to retransmit, cycling through `messages`, or nothing if none is due.
  List<byte[]> messages(long nowNs, Supplier<List<byte[]>> memory) {
    if (!isOn(nowNs) || nowNs - sentNs < EVERY_NS) {
      return List.of();
    }
    sentNs = nowNs;
    List<byte[]> all = memory.get();
    int from = next < all.size() ? next : 0;
    int to = Math.min(all.size(), from + BATCH);
    next = to;
    return all.subList(from, to);
  }
}
