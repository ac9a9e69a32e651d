package org.vexor.base;

import java.util.LinkedHashMap;
import java.util.Map;

/// Maps that evict an entry when they exceed their capacity.
public final class BoundedMaps {
  private BoundedMaps() {}

  /// Evicts the least recently used entry.
  public static <K, V> Map<K, V> lru(int capacity) {
    return bounded(capacity, true);
  }

  /// Evicts the entry that was inserted first.
  public static <K, V> Map<K, V> fifo(int capacity) {
    return bounded(capacity, false);
  }

  private static <K, V> Map<K, V> bounded(int capacity, boolean accessOrder) {
    return new LinkedHashMap<>(16, 0.75f, accessOrder) {
      @Override
      protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
        return size() > capacity;
      }
    };
  }
}
