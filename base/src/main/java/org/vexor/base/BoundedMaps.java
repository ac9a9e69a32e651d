package org.vexor.base;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;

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

  /// Puts an entry, and evicts the lowest key if the map then exceeds `capacity`.
  public static <K, V> void putEvictingLowest(
      NavigableMap<K, V> map, K key, V value, int capacity) {
    map.put(key, value);
    if (map.size() > capacity) {
      map.pollFirstEntry();
    }
  }

  /// Adds an element, and evicts the lowest one if the set then exceeds `capacity`.
  public static <E> void addEvictingLowest(NavigableSet<E> set, E element, int capacity) {
    if (set.add(element) && set.size() > capacity) {
      set.pollFirst();
    }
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
