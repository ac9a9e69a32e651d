package org.vexor.runtime.table;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.vexor.solana.Pubkey;

/// An LRU cache of address lookup tables, bounded in bytes. Each table is one array of 32-byte
/// addresses. Not thread-safe.
final class TableCache {
  /// The heap bytes that each table needs in addition to its addresses, for the map entry, the key
  /// and the array headers.
  static final int OVERHEAD_BYTES = 144;

  /// The maximum number of addresses in a lookup table.
  private static final int MAX_ADDRESSES = 256;

  private final Map<Pubkey, byte[]> tables = new LinkedHashMap<>(16, 0.75f, true);
  private final long maxBytes;
  private final Consumer<Pubkey> onEviction;
  private long bytes;
  private long evictions;

  TableCache(long maxBytes, Consumer<Pubkey> onEviction) {
    this.onEviction = onEviction;
    this.maxBytes = maxBytes;
  }

  byte @Nullable [] get(Pubkey key) {
    return tables.get(key);
  }

  void put(Pubkey key, byte[] addresses) {
    remove(key);
    tables.put(key, addresses);
    bytes += addresses.length + OVERHEAD_BYTES;
    while (bytes > maxBytes) {
      Pubkey oldest = tables.keySet().iterator().next();
      remove(oldest);
      onEviction.accept(oldest);
      evictions++;
    }
  }

  void remove(Pubkey key) {
    byte[] removed = tables.remove(key);
    if (removed != null) {
      bytes -= removed.length + OVERHEAD_BYTES;
    }
  }

  int size() {
    return tables.size();
  }

  long bytes() {
    return bytes;
  }

  long evictions() {
    return evictions;
  }

  /// A copy of the cache's map, with the least recently used table first. The arrays are shared,
  /// and are never modified.
  Map<Pubkey, byte[]> snapshot() {
    return new LinkedHashMap<>(tables);
  }

  static boolean startsWith(byte @Nullable [] table, byte[] prefix) {
    return table != null
        && table.length >= prefix.length
        && Arrays.equals(table, 0, prefix.length, prefix, 0, prefix.length);
  }

  /// Returns a table with these addresses, up to the maximum.
  static byte[] pack(List<Pubkey> addresses) {
    int count = Math.min(addresses.size(), MAX_ADDRESSES);
    byte[] table = new byte[count * Pubkey.LENGTH];
    for (int i = 0; i < count; i++) {
      addresses.get(i).copyTo(table, i * Pubkey.LENGTH);
    }
    return table;
  }
}
