package org.vexor.serve.stream.geyser;

import java.nio.ByteBuffer;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.vexor.solana.certificate.BlockRef;

/// The heights of blocks, by slot and block ID. It holds one block for each slot, in 16 bytes, and
/// evicts the lowest slots first. Thread-safe.
final class HeightTable {
  private static final int PAGE_SLOTS = 1_024;

  private final int maxPages;

  /// For each slot of a page, the first eight bytes of the block ID, and the height plus one.
  private final NavigableMap<Long, long[]> pages = new TreeMap<>();

  HeightTable(int maxSlots) {
    maxPages = maxSlots / PAGE_SLOTS;
  }

  /// Records a height, unless it is negative.
  synchronized void put(BlockRef block, long height) {
    if (height < 0) {
      return;
    }
    long[] page = pages.computeIfAbsent(block.slot() / PAGE_SLOTS, _ -> new long[2 * PAGE_SLOTS]);
    page[offset(block)] = idPrefix(block);
    page[offset(block) + 1] = height + 1;
    if (pages.size() > maxPages) {
      pages.pollFirstEntry();
    }
  }

  synchronized OptionalLong get(BlockRef block) {
    long[] page = pages.get(block.slot() / PAGE_SLOTS);
    return page == null || page[offset(block)] != idPrefix(block) || page[offset(block) + 1] == 0
        ? OptionalLong.empty()
        : OptionalLong.of(page[offset(block) + 1] - 1);
  }

  synchronized void clear() {
    pages.clear();
  }

  private static int offset(BlockRef block) {
    return 2 * Math.floorMod(block.slot(), PAGE_SLOTS);
  }

  private static long idPrefix(BlockRef block) {
    return ByteBuffer.wrap(block.id().bytes()).getLong();
  }
}
