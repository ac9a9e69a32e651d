package org.vexor.quic.admission;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/// Prevents the replay of Retry tokens by remembering each used token until it expires. A token is
/// identified by its tag, which is the first 8 bytes of its MAC. Thread-safe. A single lock is fast
/// enough, because it is taken only a few times per connection.
final class UsedTokens {
  private final Map<Long, Long> expiryMsByTag = new LinkedHashMap<>();
  private final int capacity;
  private final LongSupplier monotonicMs;

  UsedTokens(int capacity, LongSupplier monotonicMs) {
    this.capacity = capacity;
    this.monotonicMs = monotonicMs;
  }

  synchronized boolean contains(long tag) {
    return expiryMsByTag.containsKey(tag);
  }

  /// Records a token. Returns false if the table is full; the token must then be refused.
  synchronized boolean add(long tag, long expiryMs) {
    removeExpired();
    if (expiryMsByTag.size() >= capacity) {
      return false;
    }
    expiryMsByTag.put(tag, expiryMs);
    return true;
  }

  /// Removes expired entries, oldest first, and stops at the first unexpired entry. Tokens are used
  /// soon after they are issued, so insertion order is nearly expiry order. An entry that is out of
  /// order only delays the removal of later ones.
  private void removeExpired() {
    long nowMs = monotonicMs.getAsLong();
    Iterator<Long> expiries = expiryMsByTag.values().iterator();
    while (expiries.hasNext() && expiries.next() < nowMs) {
      expiries.remove();
    }
  }

  synchronized int size() {
    return expiryMsByTag.size();
  }
}
