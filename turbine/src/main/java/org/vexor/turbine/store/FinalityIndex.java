package org.vexor.turbine.store;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.vexor.base.BoundedMaps;
import org.vexor.turbine.store.FinalityFiles.Position;

/// A sparse index of the written records of a [FinalityLog]: one heap entry per page of consecutive
/// records. Pages are read from disk outside the lock, and a few are cached. One thread modifies
/// it; any may query.
final class FinalityIndex {
  private static final int PAGE_RECORDS = 256;
  private static final int CACHED_PAGES = 32;

  /// Consecutive records of one file whose slot ranges adjoin.
  record Page(Position start, int count, long firstSlot, long lastSlot, boolean hasGaps) {}

  private final FinalityFiles files;
  private final Map<Page, List<ChainEntry>> cache = BoundedMaps.lru(CACHED_PAGES);

  /// By last slot, without [#tail].
  private final NavigableMap<Long, Page> pages = new TreeMap<>();

  private @Nullable Page tail;

  FinalityIndex(FinalityFiles files) {
    this.files = files;
  }

  /// Adds a record, which replaces the entries from its last slot on.
  void add(long file, long record, ChainEntry entry) throws IOException {
    if (entry.lastSlot() <= lastSlot()) {
      var _ = truncate(entry.lastSlot());
    }
    boolean isGap = entry instanceof ChainEntry.Gap;
    synchronized (this) {
      Page page = tail;
      if (page != null
          && page.count() < PAGE_RECORDS
          && page.start().file() == file
          && page.start().record() + page.count() == record
          && entry.firstSlot() <= page.lastSlot() + 1) {
        tail =
            new Page(
                page.start(),
                page.count() + 1,
                page.firstSlot(),
                entry.lastSlot(),
                page.hasGaps() || isGap);
        return;
      }
      if (page != null) {
        pages.put(page.lastSlot(), page);
      }
      tail = new Page(new Position(file, record), 1, entry.firstSlot(), entry.lastSlot(), isGap);
    }
  }

  /// Forgets the entries that end in `slot` or later, and returns the position of the first.
  Optional<Position> truncate(long slot) throws IOException {
    Page page = ceiling(slot);
    if (page == null) {
      return Optional.empty();
    }
    List<ChainEntry> kept = entries(page).stream().filter(each -> each.lastSlot() < slot).toList();
    synchronized (this) {
      pages.tailMap(slot, true).clear();
      cache.clear();
      if (!kept.isEmpty()) {
        long last = kept.getLast().lastSlot();
        tail = new Page(page.start(), kept.size(), page.firstSlot(), last, page.hasGaps());
      } else {
        tail = pages.isEmpty() ? null : pages.pollLastEntry().getValue();
      }
    }
    return Optional.of(new Position(page.start().file(), page.start().record() + kept.size()));
  }

  /// Forgets the pages that end in `slot` or earlier, except the newest.
  synchronized void purge(long slot) {
    pages.headMap(slot, true).clear();
  }

  synchronized void clear() {
    pages.clear();
    cache.clear();
    tail = null;
  }

  /// The last slot of the newest record; negative if there are no records.
  synchronized long lastSlot() {
    return tail == null ? -1 : tail.lastSlot();
  }

  /// The first page that ends in `slot` or later.
  synchronized @Nullable Page ceiling(long slot) {
    Map.Entry<Long, Page> found = pages.ceilingEntry(slot);
    if (found != null) {
      return found.getValue();
    }
    return tail != null && tail.lastSlot() >= slot ? tail : null;
  }

  /// The last slot of the last page that ends before `slot`; negative if no page does.
  synchronized long endBefore(long slot) {
    if (tail != null && tail.lastSlot() < slot) {
      return tail.lastSlot();
    }
    Long end = pages.lowerKey(slot);
    return end == null ? -1 : end;
  }

  /// The entries of a page, without those that have become corrupt.
  List<ChainEntry> entries(Page page) throws IOException {
    List<ChainEntry> entries;
    synchronized (this) {
      entries = cache.get(page);
    }
    if (entries == null) {
      entries = files.read(page.start(), page.count());
      synchronized (this) {
        cache.put(page, entries);
      }
    }
    return entries;
  }
}
