package org.vexor.tpu.send;

import org.agrona.collections.LongHashSet;
import org.vexor.solana.Signature;

/// A bounded set of the most recently added signatures. To avoid an object per signature, it stores
/// only the first 8 bytes of each, which are random enough to make collisions negligible.
/// Thread-safe.
final class RecentSignatures {
  private final LongHashSet prefixes;
  private final long[] order;
  private int next;

  RecentSignatures(int capacity) {
    prefixes = new LongHashSet(capacity);
    order = new long[capacity];
  }

  private static long prefix(Signature signature) {
    long prefix = 0;
    for (int i = 0; i < Long.BYTES; i++) {
      prefix = prefix << Byte.SIZE | (signature.byteAt(i) & 0xff);
    }
    // Never return 0, which marks an unused element of the ring buffer.
    return prefix == 0 ? 1 : prefix;
  }

  synchronized boolean contains(Signature signature) {
    return prefixes.contains(prefix(signature));
  }

  /// Adds a signature, and evicts the oldest if the set is full.
  synchronized void add(Signature signature) {
    long prefix = prefix(signature);
    if (!prefixes.add(prefix)) {
      return;
    }
    if (order[next] != 0) {
      prefixes.remove(order[next]);
    }
    order[next] = prefix;
    next = next + 1 == order.length ? 0 : next + 1;
  }
}
