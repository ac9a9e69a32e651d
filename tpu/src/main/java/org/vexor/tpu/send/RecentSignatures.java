package org.vexor.tpu.send;

import org.agrona.collections.LongHashSet;
import org.vexor.solana.Signature;

/// A bounded set of the most recently added signatures. To avoid an object per signature, it stores
/// only the first 8 bytes of each, which are random enough to make collisions negligible.
/// Thread-safe.
final class RecentSignatures {
  private final LongHashSet prefixes;
  private final long[] insertionRing;
  private int nextIndex;

  RecentSignatures(int capacity) {
    prefixes = new LongHashSet(capacity);
    insertionRing = new long[capacity];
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
    if (insertionRing[nextIndex] != 0) {
      prefixes.remove(insertionRing[nextIndex]);
    }
    insertionRing[nextIndex] = prefix;
    nextIndex = nextIndex + 1 == insertionRing.length ? 0 : nextIndex + 1;
  }
}
