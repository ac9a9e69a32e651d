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

/// A sparse in-memory index of the records that a [FinalityLog] has written. It holds one object
/// per page, which is a run of up to 256 consecutive records. The records themselves are read from
/// disk without holding this object's monitor, and those of a few pages are cached. One thread
/// modifies the index, and other threads may query it concurrently.
final class FinalityIndex {
  private static final int PAGE_RECORDS = 256;
  private static final int CACHED_PAGES = 32;

  /// A run of consecutive records in one file that together cover `firstSlot` to `lastSlot`.
  ///
  /// @param hasGaps whether any of the records may be a [ChainEntry.Gap]
  record Page(Position start, int count, long firstSlot, long lastSlot, boolean hasGaps) {}

  private final FinalityFiles files;
  private final Map<Page, List<ChainEntry>> cache = BoundedMaps.lru(CACHED_PAGES);

  /// All pages except the newest one, which is [#tail], keyed by their last slot.
  private final NavigableMap<Long, Page> pages = new TreeMap<>();

  private @Nullable Page tail;

  FinalityIndex(FinalityFiles files) {
    this.files = files;
  }

  /// Adds a record that ends after all others.
  void add(long file, long record, ChainEntry entry) {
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

  /// Removes the entries that end in `slot` or later, and returns the position of the first of
  /// them, or empty if there are none.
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

  /// Removes the pages that end in `slot` or earlier, except the newest page.
  synchronized void purge(long slot) {
    pages.headMap(slot, true).clear();
  }

  synchronized void clear() {
    pages.clear();
    cache.clear();
    tail = null;
  }

  /// Returns the last slot of the newest record, or -1 if there are no records.
  synchronized long lastSlot() {
    return tail == null ? -1 : tail.lastSlot();
  }

  /// Returns the first page that ends in `slot` or later, or null if there is none.
  synchronized @Nullable Page ceiling(long slot) {
    Map.Entry<Long, Page> found = pages.ceilingEntry(slot);
    if (found != null) {
      return found.getValue();
    }
    return tail != null && tail.lastSlot() >= slot ? tail : null;
  }

  /// Returns the last slot of the last page that ends before `slot`, or -1 if there is no such
  /// page.
  synchronized long endBefore(long slot) {
    if (tail != null && tail.lastSlot() < slot) {
      return tail.lastSlot();
    }
    Long end = pages.lowerKey(slot);
    return end == null ? -1 : end;
  }

  /// Returns the entries of a page, omitting those whose record is corrupt.
  List<ChainEntry> entries(Page page) throws IOException {
    List<ChainEntry> entries;
    synchronized (this) {
      entries = cache.get(page);
    }
    if (entries == null) {
      entries = files.read(page.start(), page.count());
      if (entries.size() == page.count()) {
        synchronized (this) {
          cache.put(page, entries);
        }
      }
    }
    return entries;
  }
}
